package io.raftmq.broker;

import io.raftmq.broker.api.BrokerApi;
import io.raftmq.broker.config.LiveSettings;
import io.raftmq.broker.gateway.common.GatewayServices;
import io.raftmq.broker.gateway.remoting.RemotingGateway;
import io.raftmq.broker.web.http.Router;
import picocli.CommandLine;

/** Gives the tests of other packages the parts of a node that are not public API. */
public final class NodeInternals {
    private NodeInternals() {}

    public static BrokerApi apiOf(BrokerNode node) {
        return node.api();
    }

    public static GatewayServices servicesOf(BrokerNode node) {
        return node.services();
    }

    public static RemotingGateway rocketMqOf(BrokerNode node) {
        return node.rocketMq();
    }

    public static Router routerOf(BrokerNode node) {
        return node.router();
    }

    public static LiveSettings liveSettingsOf(BrokerNode node) {
        return node.settings();
    }

    public static void abort(BrokerNode node) {
        node.abort();
    }

    public static void beforeRecoveryWrite(BrokerNode node, Runnable hook) {
        node.beforeRecoveryWrite(hook);
    }

    public static boolean isFenced(BrokerNode node) {
        return node.isFenced();
    }

    public static CommandLine recoverCommand() {
        return new CommandLine(new RecoverCommand());
    }
}
