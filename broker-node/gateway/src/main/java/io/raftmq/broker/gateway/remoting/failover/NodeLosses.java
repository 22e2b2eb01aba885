package io.raftmq.broker.gateway.remoting.failover;

import io.raftmq.broker.gateway.remoting.cluster.GatewayNodes;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;

/** Notices when gateways leave the routes or return. Thread-safe. */
final class NodeLosses {
    private static final Duration TICK = Duration.ofMillis(100);

    /** The first waits until the other nodes have noticed too. The others are for clients that asked the lost node for a route. */
    private static final Set<Integer> ANNOUNCE_TICKS = Set.of(3, 10, 20, 30, 50, 80);

    /** Covers a drain, a route poll and a pull timeout. */
    private static final int RECENT_TICKS = 1_000;

    private final GatewayNodes nodes;
    private final Runnable announce;
    private Set<Integer> down = Set.of();
    private int ticksSinceLoss = RECENT_TICKS;
    private long losses;
    private boolean returned;

    /** @param announce runs several times after a loss, and once after a return */
    NodeLosses(GatewayContext context, Runnable announce) {
        this.nodes = context.nodes();
        this.announce = announce;
        context.every(TICK, context.node().loops().next(), this::tick);
    }

    /** The number of the last loss, if it is recent and a node is still down; otherwise 0. */
    synchronized long current() {
        update();
        return ticksSinceLoss < RECENT_TICKS ? losses : 0;
    }

    /** Whether most gateways seem down, so that this node may be the one that is cut off. */
    boolean isInMinority() {
        return 2 * findDown().size() > nodes.active().size();
    }

    private Set<Integer> findDown() {
        return nodes.active().stream()
                .filter(gateway -> !gateway.serving())
                .map(GatewayNodes.Gateway::nodeId)
                .collect(Collectors.toSet());
    }

    private void update() {
        Set<Integer> now = findDown();
        if (!down.containsAll(now)) {
            losses++;
            ticksSinceLoss = 0;
        } else if (now.isEmpty()) {
            ticksSinceLoss = RECENT_TICKS;
        }
        returned |= !now.containsAll(down);
        down = now;
    }

    private void tick() {
        boolean due;
        synchronized (this) {
            ticksSinceLoss = Math.min(RECENT_TICKS, ticksSinceLoss + 1);
            update();
            due = returned || ANNOUNCE_TICKS.contains(ticksSinceLoss);
            returned = false;
        }
        if (due && !isInMinority()) {
            announce.run();
        }
    }
}
