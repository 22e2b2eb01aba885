package io.raftmq.broker.inprocess;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.raftmq.client.FailureCode;
import io.raftmq.client.net.Reply;
import io.raftmq.client.net.RequestException;
import io.raftmq.client.net.Transport;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.SubscribeResponse;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetadataImage;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * The transport of a pooled consumer. All of a group's pooled consumers, on every node, share one member name, so each can replace
 * the subscriptions of the others. A replaced one must stop acting as that member: its heartbeat would bring the old subscriptions
 * back, and its leaving would remove its successor. Thread-safe.
 */
final class MemberTransport implements Transport {
    private final Transport transport;
    private final Supplier<MetadataImage> image;
    private final String group;
    private final LongConsumer onSubscribed;
    private final AtomicLong newestVersion = new AtomicLong();
    /** The subscription version that the consumer receives with; 0 until it has joined. */
    private volatile long version;

    /** @param onSubscribed gets each new subscription version, before the consumer does */
    MemberTransport(Transport transport, Supplier<MetadataImage> image, String group, LongConsumer onSubscribed) {
        this.transport = transport;
        this.image = image;
        this.group = group;
        this.onSubscribed = onSubscribed;
    }

    void groupReached(String name, long newVersion) {
        if (name.equals(group)) {
            newestVersion.accumulateAndGet(newVersion, Math::max);
        }
    }

    /** Whether the group has newer subscriptions or was deleted, as far as this node knows. */
    boolean isReplaced() {
        MetadataImage now = image.get();
        long own = version;
        long known = now.group(group).map(ConsumerGroup::version).orElse(0L);
        return own > 0 && (own < Math.max(known, newestVersion.get()) || now.isOfDeletedGroup(group, own));
    }

    @Override
    public <T> CompletableFuture<Reply<T>> send(
            ApiKey key, MessageLite header, ByteBuffer payload, Parser<T> parser, Duration timeout) {
        if ((key == ApiKey.SUBSCRIBE || key == ApiKey.UNSUBSCRIBE) && isReplaced()) {
            return CompletableFuture.failedFuture(RequestException.local(
                    FailureCode.STALE_SUBSCRIPTION,
                    "another request replaced the subscriptions of group " + group
                            + "; repeat the request to set them again"));
        }
        CompletableFuture<Reply<T>> reply = transport.send(key, header, payload, parser, timeout);
        return key == ApiKey.SUBSCRIBE ? reply.thenApply(this::subscribed) : reply;
    }

    private <T> Reply<T> subscribed(Reply<T> reply) {
        if (reply.header() instanceof SubscribeResponse response && response.getVersion() > version) {
            version = response.getVersion();
            onSubscribed.accept(response.getVersion());
        }
        return reply;
    }
}
