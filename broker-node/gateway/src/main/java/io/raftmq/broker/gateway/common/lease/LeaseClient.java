package io.raftmq.broker.gateway.common.lease;

import com.google.protobuf.Message;
import io.netty.channel.EventLoop;
import io.raftmq.broker.access.Principal;
import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.api.Response;
import io.raftmq.broker.gateway.common.GatewayServices;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.meta.model.MetadataImage;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The client for which a {@link LeaseConsumer} acts. Its futures complete on its event loop. */
public interface LeaseClient {
    String id();

    /** Null if it has not logged in. */
    @Nullable
    Principal user();

    /** From any thread. */
    boolean isOpen();

    EventLoop loop();

    GatewayServices node();

    /** A native request as this client. It is carried out even if the client disconnects. */
    <T extends Message> CompletableFuture<Response<T>> call(Request<T> request);

    /** A native long poll, which is dropped once it is no longer {@code wanted}. That is asked from other threads. */
    <T extends Message> CompletableFuture<Response<T>> poll(Request<T> request, BooleanSupplier wanted);

    /** Whether its protocol can subscribe to lite topics. */
    default boolean hasLiteTopics() {
        return false;
    }

    default MetadataImage image() {
        return node().api().image();
    }

    /** A monotonic clock. */
    default long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /** Completes on the event loop once this node's metadata is as new as the metadata leader's. */
    default CompletableFuture<MetadataImage> catchUp() {
        return node().access()
                .newest()
                .handleAsync(
                        (image, thrown) -> {
                            if (thrown != null) {
                                throw new CallFailedException(
                                        ErrorCode.NOT_META_LEADER,
                                        "this node cannot confirm its metadata with the metadata leader; retry later");
                            }
                            return image;
                        },
                        loop());
    }

    default ScheduledFuture<?> later(long ms, Runnable task) {
        return loop().schedule(task, ms, TimeUnit.MILLISECONDS);
    }
}
