package io.raftmq.broker.cluster;

import io.raftmq.broker.net.PeerLinks;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.MetadataRequest;
import io.raftmq.meta.model.MetadataImage;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Makes the other nodes catch up with the metadata leader, for a change that a client may rely on at any of them. */
public final class MetadataSpread {
    /**
     * Well below the 3 s that RocketMQ's clients wait for a change. A node that is creating a topic's replica applies the next change
     * only after up to seven fsyncs.
     */
    private static final Duration WAIT = Duration.ofSeconds(1);

    /** A node catches up before it says that a topic does not exist, and none can have this name. */
    static final MetadataRequest LOOK_UP =
            MetadataRequest.newBuilder().addTopics("no topic").build();

    private MetadataSpread() {}

    /** Completes within a second, with whether all other live nodes have responded. */
    public static CompletableFuture<Boolean> toOthers(PeerLinks links, MetadataImage image, int self) {
        CompletableFuture<?>[] calls = image.nodes().values().stream()
                .filter(node -> node.alive() && node.client().port() != 0 && node.id() != self)
                .map(node -> links.call(node.client().host(), node.client().port(), ApiKey.METADATA, LOOK_UP, WAIT))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(calls)
                .handle((done, thrown) -> thrown == null)
                .completeOnTimeout(false, WAIT.toMillis(), TimeUnit.MILLISECONDS);
    }
}
