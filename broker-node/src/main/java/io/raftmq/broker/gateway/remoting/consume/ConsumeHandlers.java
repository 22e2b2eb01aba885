package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.session.CommandTable;

/** Registers the requests of consumers, and the heartbeats of all clients. */
public final class ConsumeHandlers {
    private ConsumeHandlers() {}

    public static void register(CommandTable table, GatewayContext context) {
        new MembershipHandlers(context).register(table);
        new OffsetHandlers(context).register(table);
        PullHandler pull = new PullHandler(context);
        table.register(PullHandler.PULL_MESSAGE, pull);
        table.register(PullHandler.LITE_PULL_MESSAGE, pull);
    }
}
