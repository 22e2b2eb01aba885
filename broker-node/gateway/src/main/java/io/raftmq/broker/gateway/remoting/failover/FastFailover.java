package io.raftmq.broker.gateway.remoting.failover;

import io.raftmq.broker.access.Access;
import io.raftmq.broker.config.Setting;
import io.raftmq.broker.gateway.remoting.cluster.Registration;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.consume.CommitHandlers;
import io.raftmq.broker.gateway.remoting.consume.MembershipHandlers;
import io.raftmq.broker.gateway.remoting.consume.Rebalances;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.route.RouteHandler;
import io.raftmq.broker.gateway.remoting.session.ClientConnection;
import io.raftmq.broker.gateway.remoting.session.CommandTable;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.proto.GatewayClient;
import io.raftmq.client.wire.proto.GatewayConsumer;
import java.util.Set;

/**
 * Moves clustering push consumers away from a failed node before their next route poll and pull timeout, by {@link RouteRefresh} and
 * {@link Retakes}. Both rely on undocumented behavior of the client.
 */
public final class FastFailover {
    /** The release ordinals of 4.9.8, 5.3.1, 5.3.2 and 5.5.0. Add only a version that runs RouteRefreshTest and NodeKillTest. */
    private static final Set<Integer> TESTED_VERSIONS = Set.of(409, 475, 477, 513);

    private FastFailover() {}

    /** Call it after the handlers of routes and consumers are registered. */
    public static void register(CommandTable table, GatewayContext context) {
        if (!context.node().config().startupValues().flag(Setting.ROCKETMQ_FAST_FAILOVER)) {
            return;
        }
        NodeLosses losses = new NodeLosses(context, () -> notifyConsumers(context));
        Retakes retakes = new Retakes(context);
        StuckPulls stuck = new StuckPulls(context, losses, retakes);
        RouteRefresh refresh = new RouteRefresh(context, losses, stuck);
        table.wrap(RouteHandler.CODE, full -> exchange -> refresh.route(exchange, full));
        table.wrap(MembershipHandlers.GET_CONSUMER_LIST_BY_GROUP, all -> exchange -> retakes.members(exchange, all));
        if (!context.settings().sharedAddress().isEmpty()) {
            // A 4.x client whose pulls are all stuck reconnects only to commit.
            table.wrap(CommitHandlers.UPDATE_CONSUMER_OFFSET, commit -> exchange -> {
                if (usesSharedAddress(context, exchange.connection())) {
                    stuck.watch(exchange, exchange.request().text("consumerGroup"));
                }
                return commit.handle(exchange);
            });
        }
    }

    static boolean isTested(Command request) {
        return isTested(request.language(), request.version());
    }

    private static boolean isTested(String language, int version) {
        return language.equals("JAVA") && TESTED_VERSIONS.contains(version);
    }

    /** A route request may have been let in without a signature. */
    static boolean mayActAs(Exchange exchange, String group) {
        return exchange.mayBe(group)
                && (exchange.user() != null || exchange.connection().accessMode() != Access.Mode.REQUIRE);
    }

    static boolean isClusteringPush(GatewayConsumer consumer) {
        return consumer.getConsumeType().equals("CONSUME_PASSIVELY") && !consumer.getBroadcast();
    }

    static boolean usesSharedAddress(GatewayContext context, ClientConnection connection) {
        return connection.listener().isDefault()
                && !context.settings().sharedAddress().isEmpty();
    }

    /** One notice makes a client rebalance all its groups. */
    private static void notifyConsumers(GatewayContext context) {
        for (GatewayClient client : context.clients().localClients()) {
            ClientConnection connection = context.clients()
                    .connection(new Registration(context.node().config().nodeId(), client));
            if (connection != null
                    && isTested(client.getLanguage(), client.getVersion())
                    && !usesSharedAddress(context, connection)) {
                client.getConsumersList().stream()
                        .filter(FastFailover::isClusteringPush)
                        .findFirst()
                        .ifPresent(consumer -> connection.sendOneWay(Rebalances.notice(consumer.getGroup())));
            }
        }
    }
}
