package io.raftmq.broker.gateway.remoting;

import io.raftmq.broker.gateway.common.Gateway;
import io.raftmq.broker.gateway.remoting.cluster.RouteHolders;
import io.raftmq.broker.gateway.remoting.session.ClientConnection;
import io.raftmq.broker.gateway.remoting.session.Departure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Moves the classic clients off a stopping node. Those that reach it by its own address leave with their next route. Those behind
 * the shared address are made to reconnect.
 */
record ClientDrain(Set<ClientConnection> connections, RouteHolders routes, boolean sharedAddress) {

    /** Returns true if no client needs this node any more. */
    boolean step(Duration elapsed) {
        List<Departure> direct = new ArrayList<>();
        boolean balanced = false;
        for (ClientConnection connection : connections) {
            if (!connection.departure().isUsed()) {
                continue;
            }
            if (!sharedAddress || !connection.listener().isDefault()) {
                direct.add(connection.departure());
            } else if (!connection.isNameServerPort()) {
                balanced = true;
                if (elapsed.compareTo(Gateway.BALANCER_WAIT) >= 0) {
                    connection.departure().sendAway();
                }
            }
        }
        return haveLeft(direct) && !balanced;
    }

    /** Clients keep idle connections for minutes, so an open one says little. */
    private boolean haveLeft(List<Departure> direct) {
        RouteHolders.Verdict verdict = routes.verdict();
        if (verdict == RouteHolders.Verdict.NOT_NAMED && direct.stream().allMatch(Departure::isQuiet)) {
            direct.forEach(Departure::endPolls);
            return true;
        }
        return verdict == RouteHolders.Verdict.UNKNOWN && direct.isEmpty();
    }
}
