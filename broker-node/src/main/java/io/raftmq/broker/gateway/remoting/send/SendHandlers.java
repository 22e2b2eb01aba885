package io.raftmq.broker.gateway.remoting.send;

import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.session.CommandTable;

/** Registers the requests of producers. */
public final class SendHandlers {
    private SendHandlers() {}

    public static void register(CommandTable table, GatewayContext context) {
        SendHandler send = new SendHandler(context);
        table.register(SendHeader.SEND_MESSAGE, send);
        table.register(SendHeader.SEND_MESSAGE_V2, send);
        table.register(SendHeader.SEND_BATCH_MESSAGE, send);
    }
}
