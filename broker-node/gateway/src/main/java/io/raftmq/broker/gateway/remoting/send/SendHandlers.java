package io.raftmq.broker.gateway.remoting.send;

import io.raftmq.broker.config.SendSettings;
import io.raftmq.broker.gateway.common.DueChecks;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.session.CommandTable;

/** Registers the requests that store, decide or pass on messages. */
public final class SendHandlers {
    private static final int UNREGISTER_CLIENT = 35;

    private SendHandlers() {}

    public static void register(CommandTable table, GatewayContext context, DueChecks due) {
        UnansweredSends unanswered = new UnansweredSends(context);
        table.wrap(UNREGISTER_CLIENT, handler -> exchange -> {
            unanswered.unregistered(exchange);
            return handler.handle(exchange);
        });
        SendHandler send = new SendHandler(context, unanswered);
        table.register(SendHeader.SEND_MESSAGE, send);
        table.register(SendHeader.SEND_MESSAGE_V2, send);
        table.register(SendHeader.SEND_BATCH_MESSAGE, send);
        table.register(SendBackHandler.CODE, new SendBackHandler(context));
        table.register(
                EndTransactionHandler.CODE,
                new EndTransactionHandler(
                        context.sender(), SendSettings.of(context.node().config())));
        table.register(RecallHandler.CODE, new RecallHandler(context.topics()));
        ReplyHandler reply = new ReplyHandler(context);
        table.register(ReplyHandler.SEND_REPLY_MESSAGE, reply);
        table.register(ReplyHandler.SEND_REPLY_MESSAGE_V2, reply);
        due.onDueHere(new TransactionChecks(context)::onDue);
    }
}
