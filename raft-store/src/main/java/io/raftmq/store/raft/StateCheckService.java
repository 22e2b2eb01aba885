package io.raftmq.store.raft;

import io.raftmq.store.GroupId;
import io.raftmq.store.check.StateChecks;
import io.raftmq.store.transport.PeerRequests;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Connects a node's {@link StateChecks} to its transport. */
final class StateCheckService {
    private static final String NAME = "state-check";
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private StateCheckService() {}

    static StateChecks open(HostResources host, Map<GroupId, HostedGroup> groups) {
        PeerRequests peers = host.transport().peerRequests();
        StateChecks checks = new StateChecks(
                Integer.toString(host.options().self().port()),
                groups,
                (node, request) -> peers.ask(node, NAME, request, TIMEOUT).thenApply(StateCheckService::bytes));
        peers.serve(NAME, request -> CompletableFuture.completedFuture(ByteBuffer.wrap(checks.answer(bytes(request)))));
        return checks;
    }

    private static byte[] bytes(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return bytes;
    }
}
