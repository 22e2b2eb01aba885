package io.raftmq.broker.gateway.remoting.pop;

import io.raftmq.broker.gateway.remoting.consume.MembershipHandlers;
import io.raftmq.broker.gateway.remoting.consume.PopMode;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.session.CommandTable;

/** Registers the requests of POP consumers, and those that choose between popping and pulling. */
public final class PopRequests {
    private final GatewayContext context;
    private final PopMembers members;

    public PopRequests(GatewayContext context) {
        this.context = context;
        this.members = new PopMembers(context, new PopGroups(context));
    }

    public PopMode mode() {
        return members;
    }

    public void register(CommandTable table, MembershipHandlers membership) {
        table.register(PopHandler.CODE, new PopHandler(context, members));
        new PopAckHandlers(members).register(table);
        RequestModeHandlers.register(table, context);
        AssignmentHandlers.register(table, context, membership, members);
    }
}
