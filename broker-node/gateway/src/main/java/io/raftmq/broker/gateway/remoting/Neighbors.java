package io.raftmq.broker.gateway.remoting;

import io.netty.channel.EventLoop;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.config.NodeEndpoint;
import io.raftmq.broker.gateway.common.GatewayServices;
import io.raftmq.broker.gateway.common.Workers;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The cluster's other nodes on this host. Their settings are unknown here, but while they run they hold all their ports. */
final class Neighbors {
    private static final Logger LOG = LoggerFactory.getLogger(Neighbors.class);
    private static final int CHECK_MS = 50;

    private Neighbors() {}

    /** Runs the task once all of them serve; at once, on this thread, if there are none. */
    static void whenAllServe(GatewayContext context, Workers workers, Runnable task) {
        Set<Integer> ids = find(context.node());
        if (ids.isEmpty()) {
            task.run();
        } else {
            LOG.info(
                    "the VIP ports open once nodes {} on this host serve RocketMQ clients; see rocketmq.vip-ports",
                    ids);
            await(context, ids, workers, task);
        }
    }

    private static void await(GatewayContext context, Set<Integer> ids, Workers workers, Runnable task) {
        if (!context.open().getAsBoolean()) {
            return;
        }
        EventLoop loop = context.node().loops().next();
        if (ids.stream().allMatch(context.nodes()::isServing)) {
            var unused = workers.run(
                    () -> {
                        task.run();
                        return true;
                    },
                    loop);
        } else {
            var unused = loop.schedule(() -> await(context, ids, workers, task), CHECK_MS, TimeUnit.MILLISECONDS);
        }
    }

    private static Set<Integer> find(GatewayServices node) {
        BrokerConfig config = node.config();
        // A node with the same Raft port has another address, which spares most clusters the name lookups.
        return Stream.concat(
                        config.initialNodes().stream(),
                        node.api().image().nodes().values().stream()
                                .map(each -> new NodeEndpoint(
                                        each.id(),
                                        each.raft().host(),
                                        each.raft().port(),
                                        each.client().port())))
                .filter(each ->
                        each.id() != config.nodeId() && each.raftPort() != config.raftPort() && isLocal(each.host()))
                .map(NodeEndpoint::id)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static boolean isLocal(String host) {
        try {
            for (InetAddress address : InetAddress.getAllByName(host)) {
                if (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null) {
                    return true;
                }
            }
        } catch (IOException e) {
            LOG.debug("{} is taken to be another host: {}", host, e.toString());
        }
        return false;
    }
}
