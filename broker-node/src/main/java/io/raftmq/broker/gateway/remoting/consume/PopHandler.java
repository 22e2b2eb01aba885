package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.common.lease.Leased;
import io.raftmq.broker.gateway.common.lease.Receive;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.session.ClientConnection;
import io.raftmq.broker.gateway.remoting.session.CommandHandler;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.broker.metrics.Refusal;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.GatewayConsumer.PopSupport;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.client.wire.proto.WhenExhausted;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** POP_MESSAGE: leases messages of a shared group, as a long poll if the client allows it. */
final class PopHandler implements CommandHandler {
    static final int CODE = 200_050;

    /** A push consumer repeats an empty pop at once. */
    private static final int PAUSE_MS = 500;

    private final GatewayContext context;
    private final PopMembers members;

    PopHandler(GatewayContext context, PopMembers members) {
        this.context = context;
        this.members = members;
    }

    @Override
    public CompletableFuture<Command> handle(Exchange exchange) {
        Command request = exchange.request();
        String group = GroupAccess.requireName(exchange, request.text("consumerGroup"));
        String topic = request.text("topic");
        exchange.requireReceive(TopicNames.toNative(topic));
        Pop pop = Pop.read(request, group, topic);
        return AssignmentHandlers.queues(context, exchange, group, topic).thenCompose(queues -> {
            if (pop.demand().partition() >= queues) {
                throw new RefusedException(
                        ResponseCode.INVALID_PARAMETER,
                        "topic " + topic + " has no queue " + pop.demand().partition());
            }
            return receive(exchange, pop, members.of(exchange, group));
        });
    }

    private CompletableFuture<Command> receive(Exchange exchange, Pop pop, PopMember member) {
        if (isAbandoned(pop, member)) {
            return pause(exchange, pop);
        }
        if (!members.groups().admitsPops(pop.group())) {
            if (member.settings().support() == PopSupport.POP_SUPPORTED) {
                return pause(exchange, pop); // it is about to be told to pull
            }
            throw new RefusedException(
                            ResponseCode.NO_PERMISSION,
                            "group " + pop.group()
                                    + " has members that pull; to use POP, stop them or switch them with mqadmin setConsumeMode")
                    .as(Refusal.Kind.GROUP_MODE);
        }
        Receive receive = member.consumer(pop.fromFirst()).receive(pop.demand(), () -> true, exchange.memory());
        return receive.resultOrEmpty()
                .thenCompose(leased -> leased.isEmpty()
                        ? CompletableFuture.completedFuture(pop.empty())
                        : askSettings(exchange, pop, member, leased.get())
                                .thenCompose(asked -> deliver(exchange, pop, member, leased.get())))
                .exceptionallyCompose(thrown -> receive.isReplaced() || isSwitching(exchange, pop, thrown)
                        ? pause(exchange, pop)
                        : CompletableFuture.failedFuture(thrown));
    }

    private boolean isSwitching(Exchange exchange, Pop pop, Throwable thrown) {
        return Futures.code(thrown) == ErrorCode.WRONG_GROUP_MODE
                && members.groups().phase(pop.group()).pops()
                && exchange.image()
                        .group(pop.group())
                        .filter(known -> known.classic() || known.mode() == GroupMode.SHARED)
                        .isPresent();
    }

    /** A pop can follow the unregistration of its push consumer. */
    private static boolean isAbandoned(Pop pop, PopMember member) {
        return member.isUnregistered() && pop.mayBePush();
    }

    private static CompletableFuture<Command> pause(Exchange exchange, Pop pop) {
        return exchange.after((int) Math.min(PAUSE_MS, pop.demand().waitMs())).thenApply(due -> pop.empty());
    }

    private static boolean isPush(Pop pop, PopMember member) {
        return member.announced() != null
                || (pop.mayBePush()
                        && (member.settings().support() != PopSupport.POP_UNSUPPORTED
                                || member.settings().maxRetries().isPresent()));
    }

    /** An application can lower its limit while it runs, which matters only to retries. */
    private static CompletableFuture<?> askSettings(Exchange exchange, Pop pop, PopMember member, Leased leased) {
        boolean needed = member.settings().maxRetries().isEmpty()
                || leased.leases().stream().anyMatch(lease -> lease.getAttempt() > 1);
        return needed && isPush(pop, member)
                ? PopMembers.awaitBriefly(exchange, member.settings().refresh())
                        .thenRun(member.settings()::raiseGroupLimit)
                : CompletableFuture.completedFuture(true);
    }

    /** If encoding fails, the leases run out and count as attempts, so a corrupt batch ends as dead letters. */
    private CompletableFuture<Command> deliver(Exchange exchange, Pop pop, PopMember member, Leased leased) {
        ClientConnection connection = exchange.connection();
        PopDelivery delivery = new PopDelivery(
                pop,
                isPush(pop, member),
                member.settings().maxRetries(),
                exchange.image().settingsOf(pop.group()).whenExhausted() == WhenExhausted.EXHAUSTED_DEAD_LETTER);
        Supplier<Command> encode = () -> delivery.encode(leased, context.writer(connection));
        CompletableFuture<Command> encoded =
                leased.isSmall() ? CompletableFuture.completedFuture(encode.get()) : exchange.offLoop(encode);
        return encoded.thenApply(response -> {
            delivery.settleWithheld(member.leases());
            if (!connection.isOpen() || connection.isBehind() || isAbandoned(pop, member)) {
                var unused = member.leases().handBack(delivery.delivered());
                throw new RefusedException(ResponseCode.FLOW_CONTROL, "the client is not reading its responses");
            }
            delivery.delivered()
                    .forEach(receipt ->
                            member.leases().hold(receipt, pop.demand().invisibleMs()));
            return response;
        });
    }
}
