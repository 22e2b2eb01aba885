package io.raftmq.client.routing;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.net.ClientThreads;
import io.raftmq.client.net.ClientTls;
import io.raftmq.client.net.Connections;
import io.raftmq.client.net.Reply;
import io.raftmq.client.net.Transport;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.MetadataRequest;
import io.raftmq.client.wire.proto.MetadataResponse;
import io.raftmq.client.wire.proto.TopicInfo;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The cluster answers at once, and time moves only when a test says so. */
class RefreshPaceTest {
    private final TopicInfo.Builder topic = TopicInfo.newBuilder().setName("t").setUid(1);
    private final TopicInfo.Builder small =
            TopicInfo.newBuilder().setName("small").setUid(2);
    private final Transport cluster = new Transport() {
        @Override
        @SuppressWarnings("unchecked") // routes ask only for metadata
        public <Q extends Message, T extends Message> CompletableFuture<Reply<T>> send(
                ApiKey<Q, T> api, Q header, ByteBuffer payload, Duration timeout) {
            requests++;
            asked = ((MetadataRequest) header).getTopicsList();
            T response = (T) MetadataResponse.newBuilder()
                    .addTopics(topic)
                    .addTopics(small)
                    .build();
            return CompletableFuture.completedFuture(new Reply<>(response, ByteBuffer.allocate(0)));
        }
    };
    private final ClientOptions options = ClientOptions.builder("127.0.0.1:1").build();
    private final ClientThreads threads = new ClientThreads("test", 1);
    private final Connections connections = new Connections(options, ClientTls.of(options), threads, cluster);
    private long nowNanos;
    private int requests;
    private List<String> asked = List.of();
    private final Routes routes = new Routes(connections, options, () -> nowNanos);

    @AfterEach
    void close() {
        connections.close();
        threads.close();
    }

    @Test
    void aThousandPartitionsAreRefreshedAtMostEveryFortyMilliseconds() {
        lookUp(1_000);
        assertThat(requestsOfTenRefreshes()).isEqualTo(1);
        nowNanos = Duration.ofMillis(40).toNanos() - 1;
        assertThat(requestsOfTenRefreshes()).isZero();
        nowNanos++;
        assertThat(requestsOfTenRefreshes()).isEqualTo(1);
    }

    @Test
    void fewerThanAHundredAreRefreshedWithoutDelay() {
        lookUp(99);
        assertThat(requestsOfTenRefreshes()).isEqualTo(10);
    }

    @Test
    void aSmallTopicWithoutALeaderDoesNotWaitForTheRefreshOfALargeOne() {
        lookUp(10_000);
        small.addPartitionsBuilder().setLeader(TopicRoute.NO_LEADER);
        TopicRoute route = routes.lookUp("small", false).join();
        routes.refresh();
        routes.leader(route, 0);
        assertThat(requestsOfTenRefreshes()).isEqualTo(1);
        assertThat(asked).containsExactly("small");
        routes.leader(route, 0);
        assertThat(requestsOfTenRefreshes()).isZero();
        nowNanos = Duration.ofMillis(40).toNanos();
        assertThat(requestsOfTenRefreshes()).isEqualTo(1);
    }

    private void lookUp(int partitions) {
        for (int i = 0; i < partitions; i++) {
            topic.addPartitionsBuilder().setPartition(i).setLeader(1);
        }
        assertThat(routes.lookUp("t", false)).isCompleted();
    }

    private int requestsOfTenRefreshes() {
        int before = requests;
        for (int i = 0; i < 5; i++) {
            routes.refresh();
            routes.refreshElsewhere();
        }
        return requests - before;
    }
}
