package io.raftmq.broker.inprocess;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.raftmq.client.net.Reply;
import io.raftmq.client.net.Transport;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.SubscribeRequest;
import io.raftmq.client.wire.proto.SubscribeResponse;
import io.raftmq.meta.model.MetadataImage;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ReplacedConsumerTest {
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    private final List<ApiKey> sent = new ArrayList<>();
    private final Transport broker = new Transport() {
        @Override
        @SuppressWarnings("unchecked") // every request is sent with that parser
        public <T> CompletableFuture<Reply<T>> send(
                ApiKey api, MessageLite header, ByteBuffer payload, Parser<T> parser, Duration timeout) {
            sent.add(api);
            return CompletableFuture.completedFuture(
                    new Reply<>((T) SubscribeResponse.newBuilder().setVersion(5).build(), EMPTY));
        }
    };

    @Test
    void itStillAcknowledgesButNeitherRenewsNorEndsTheMembership() {
        List<Long> versions = new ArrayList<>();
        MemberTransport member = new MemberTransport(broker, () -> MetadataImage.EMPTY, "g", versions::add);
        member.groupReached("g", 4);
        assertThat(send(member, ApiKey.SUBSCRIBE)).isCompleted();
        member.groupReached("g", 5);
        member.groupReached("other", 6);
        assertThat(send(member, ApiKey.SUBSCRIBE)).isCompleted();
        assertThat(versions).containsExactly(5L);

        member.groupReached("g", 6);
        assertThat(send(member, ApiKey.SUBSCRIBE)).isCompletedExceptionally();
        assertThat(send(member, ApiKey.UNSUBSCRIBE)).isCompletedExceptionally();
        assertThat(send(member, ApiKey.ACK)).isCompleted();
        assertThat(sent).containsExactly(ApiKey.SUBSCRIBE, ApiKey.SUBSCRIBE, ApiKey.ACK);
    }

    @Test
    void itIsClosedWhenItsLastRequestEnds() {
        Set<String> replaced = new HashSet<>();
        List<String> closed = new ArrayList<>();
        Pool<String, String> pool = new Pool<>("consumers", replaced::contains, closed::add);
        CompletableFuture<String> waiting = new CompletableFuture<>();
        var unused = pool.use("key", () -> "first", true, value -> waiting);
        replaced.add("first");
        assertThat(pool.use("key", () -> "second", true, CompletableFuture::completedFuture))
                .isCompletedWithValue("second");
        assertThat(closed).isEmpty();
        waiting.complete("done");
        assertThat(closed).containsExactly("first");

        replaced.add("second");
        assertThat(pool.use("key", () -> "third", true, CompletableFuture::completedFuture))
                .isCompletedWithValue("third");
        assertThat(closed).containsExactly("first", "second");
    }

    private static CompletableFuture<?> send(Transport transport, ApiKey api) {
        return transport.send(
                api, SubscribeRequest.getDefaultInstance(), EMPTY, SubscribeResponse.parser(), Duration.ZERO);
    }
}
