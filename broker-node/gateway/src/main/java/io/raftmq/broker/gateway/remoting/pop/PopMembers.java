package io.raftmq.broker.gateway.remoting.pop;

import io.raftmq.broker.gateway.remoting.cluster.ClientDirectory.Member;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.consume.ConnectionMemory;
import io.raftmq.broker.gateway.remoting.consume.PopMode;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.session.ClientConnection;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.proto.GatewayConsumer;
import io.raftmq.client.wire.proto.GatewayConsumer.PopSupport;
import io.raftmq.meta.record.FeatureLevel;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Finds the {@link PopMember} of a request, and ties its life to the client's. Call it on the request's event loop. */
final class PopMembers implements PopMode {
    /** Below the 3 s that a client waits for a response. */
    private static final int MAX_WAIT_MS = 2_500;

    private final GatewayContext context;
    private final PopGroups groups;
    private final boolean popByDefault;
    private final ConnectionMemory<Key, PopMember> members = new ConnectionMemory<>();

    private record Key(String group, String user) {}

    PopMembers(GatewayContext context, PopGroups groups) {
        this.context = context;
        this.groups = groups;
        this.popByDefault = context.node().config().startupValues().popsByDefault();
    }

    PopGroups groups() {
        return groups;
    }

    @Override
    public void onChange(Consumer<String> changed) {
        groups.onChange(changed);
    }

    @Override
    public boolean allPop(String group) {
        return groups.allPop(group);
    }

    @Override
    public List<Member> classicMembers(String group) {
        return groups.classicMembers(group);
    }

    static void requireLevel(Exchange exchange) {
        if (exchange.image().featureLevel() < FeatureLevel.POP) {
            throw new RefusedException(
                    ResponseCode.NOT_SUPPORTED,
                    "POP needs feature level " + FeatureLevel.POP
                            + ": upgrade all nodes, then run raftmq cluster alter --feature-level " + FeatureLevel.POP);
        }
    }

    /** The caller has checked that the user may act as the group. */
    PopMember of(Exchange exchange, String group) {
        requireLevel(exchange);
        ClientConnection connection = exchange.connection();
        Key key = new Key(group, exchange.userName());
        PopMember member = members.get(connection, key);
        if (member == null) {
            member = new PopMember(context, groups, connection, group);
            members.put(connection, key, member);
            keepTicking(connection, key, member);
        }
        member.usedBy(exchange);
        return member;
    }

    private void keepTicking(ClientConnection connection, Key key, PopMember member) {
        Runnable tick = () -> {
            if (!member.equals(members.get(connection, key))) {
                member.close();
                return;
            }
            keepTicking(connection, key, member);
            if (!member.tick()) {
                members.remove(connection, key);
            }
        };
        var unused = connection.loop().schedule(tick, 1, TimeUnit.SECONDS);
    }

    /** A heartbeat's consumer, with what this node adds to it. */
    @Override
    public GatewayConsumer annotate(Exchange exchange, GatewayConsumer consumer) {
        Key key = new Key(consumer.getGroup(), exchange.userName());
        PopMember member = members.get(exchange.connection(), key);
        if (member != null && member.isOutdated()) {
            members.remove(exchange.connection(), key);
            member = null;
        }
        return consumer.toBuilder()
                .setPopByDefault(popByDefault)
                .setPop(
                        member == null
                                ? PopSupport.POP_UNKNOWN
                                : member.settings().support())
                .build();
    }

    /** A consumer's {@code start()} and {@code subscribe()} wait for their heartbeat, so its filters apply once they return. */
    @Override
    public CompletableFuture<?> heard(Exchange exchange, Collection<GatewayConsumer> consumers) {
        List<CompletableFuture<?>> joins = new ArrayList<>();
        for (GatewayConsumer consumer : consumers) {
            if (groups.refresh(consumer.getGroup()) != PopGroups.Phase.PULL) {
                joins.add(of(exchange, consumer.getGroup()).join());
            }
        }
        return awaitBriefly(exchange, CompletableFuture.allOf(joins.toArray(CompletableFuture<?>[]::new)));
    }

    /** A consumer that asks for an assignment follows it. It may ask on another connection than that of its heartbeats. */
    PopGroups.Phase assigning(Exchange exchange, String group, String clientId) {
        if (groups.refresh(group) == PopGroups.Phase.PULL) {
            return PopGroups.Phase.PULL;
        }
        of(exchange, group).settings().setSupport(PopSupport.POP_SUPPORTED);
        context.clients().consumers(group, clientId).stream()
                .filter(each -> each.client().getUser().equals(exchange.userName()))
                .flatMap(each -> Stream.ofNullable(context.clients().connection(each)))
                .forEach(connection -> context.clients().setPopSupport(connection, group, PopSupport.POP_SUPPORTED));
        return groups.refresh(group);
    }

    @Override
    public CompletableFuture<?> unregister(Exchange exchange, String group) {
        PopMember member = members.get(exchange.connection(), new Key(group, exchange.userName()));
        return member == null ? CompletableFuture.completedFuture(true) : awaitBriefly(exchange, member.unregister());
    }

    /** Never fails. The work goes on after the wait. */
    static CompletableFuture<?> awaitBriefly(Exchange exchange, CompletableFuture<?> work) {
        CompletableFuture<Boolean> ended = work.handle((done, thrown) -> true);
        if (!ended.isDone()) {
            var unused = exchange.after(MAX_WAIT_MS).thenRun(() -> ended.complete(false));
        }
        return ended;
    }
}
