package io.raftmq.broker.gateway.remoting.consume;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.remoting.cluster.ClientDirectory.Member;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.session.ClientConnection;
import io.raftmq.broker.gateway.remoting.session.CommandHandler;
import io.raftmq.broker.gateway.remoting.session.CommandTable;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds the member behind a connection to a VIP port. A consumer asks for members and offsets there, and commits there, but sends
 * its id only to the other port. The id matters if the members' subscriptions differ, and after a reset. Addresses do not tell the processes of a
 * host apart, so the connection and the members are asked for their running info, and the answers are compared. Thread-safe.
 */
final class VipMembers {
    /** Offset query, commit and member list. */
    private static final List<Integer> CODES = List.of(14, 15, 38);

    /** A consumer's start time and its object's identity. The body as a whole is not JSON. */
    private static final Pattern IDENTITY =
            Pattern.compile("PROP_CONSUMER_START_TIMESTAMP\": ?\"\\d{1,19}|ConsumerImpl@\\p{XDigit}{1,8}");

    private static final int MAX_IDENTITY_PARTS = 4;
    private static final int RETRY_MS = 3_000;

    private final GatewayContext context;
    private final FilterSplits splits;
    private final Rebalances rebalances;

    /** Each connection's last waiting request. Later ones wait behind it, since commits must keep their order. */
    private final Map<ClientConnection, CompletableFuture<Boolean>> waiting = new ConcurrentHashMap<>();

    /** By group and id, for a moment: all members of a group ask at the same time. */
    private final Map<List<String>, CompletableFuture<Set<String>>> identities = new ConcurrentHashMap<>();

    VipMembers(GatewayContext context, FilterSplits splits, Rebalances rebalances) {
        this.context = context;
        this.splits = splits;
        this.rebalances = rebalances;
        context.every(Duration.ofSeconds(2), context.node().loops().next(), identities::clear);
    }

    /** Call it after the requests have got their handlers. */
    void register(CommandTable table) {
        CODES.forEach(code -> table.wrap(code, handler -> exchange -> handle(exchange, handler)));
    }

    private CompletableFuture<Command> handle(Exchange exchange, CommandHandler handler) {
        ClientConnection connection = exchange.connection();
        if (!connection.isVipPort()) {
            return handler.handle(exchange);
        }
        if (!waiting.containsKey(connection) && (!connection.clientId().isEmpty() || !needsId(exchange))) {
            return handler.handle(exchange);
        }
        return onceIdentified(exchange, () -> handler.handle(exchange));
    }

    /** Continues once the connection has its client's id, or the attempt to find it has failed. */
    <T> CompletableFuture<T> onceIdentified(Exchange exchange, Supplier<CompletableFuture<T>> then) {
        ClientConnection connection = exchange.connection();
        CompletableFuture<Boolean> before = waiting.get(connection);
        if (before == null && !connection.clientId().isEmpty()) {
            return then.get();
        }
        CompletableFuture<Boolean> turn = exchange.onLoop(before == null ? identify(exchange) : before);
        waiting.put(connection, turn);
        return turn.handle((done, thrown) -> waiting.remove(connection, turn)).thenCompose(last -> then.get());
    }

    private boolean needsId(Exchange exchange) {
        String group = exchange.request().text("consumerGroup");
        exchange.requireGroup(group);
        List<Member> members = context.clients().members(group);
        return members.stream()
                        .anyMatch(member ->
                                !member.consumer().equals(members.get(0).consumer()))
                || splits.of(group, exchange.request().text("topic", ""), null).isPresent();
    }

    private CompletableFuture<Boolean> identify(Exchange exchange) {
        ClientConnection connection = exchange.connection();
        String group = exchange.request().text("consumerGroup");
        List<Member> candidates = candidates(exchange, group);
        return identity(RunningInfo.ask(connection, group))
                .thenCombineAsync(
                        Futures.all(candidates.stream().map(this::identity).toList()),
                        (own, theirs) -> {
                            boolean found = !own.isEmpty() && Collections.frequency(theirs, own) == 1;
                            if (found) {
                                connection.nameClient(
                                        candidates.get(theirs.indexOf(own)).id());
                            } else {
                                rebalances.remind(connection, group, RETRY_MS);
                            }
                            return found;
                        },
                        connection.loop());
    }

    /** The user's members. A proxy may give the two connections of one client different addresses. */
    private List<Member> candidates(Exchange exchange, String group) {
        return context.clients().members(group).stream()
                .filter(member -> member.client().getUser().equals(exchange.userName()))
                .toList();
    }

    private CompletableFuture<Set<String>> identity(Member member) {
        List<String> key = List.of(member.consumer().getGroup(), member.id());
        CompletableFuture<Set<String>> known = identities.get(key);
        if (known == null) {
            known = identity(RunningInfo.ask(context.relay(), member));
            identities.put(key, known);
        }
        return known;
    }

    /** Empty if the client does not respond, or has no such consumer. */
    private static CompletableFuture<Set<String>> identity(CompletableFuture<Command> runningInfo) {
        return runningInfo
                .thenApply(info -> IDENTITY.matcher(new String(info.body(), UTF_8))
                        .results()
                        .limit(MAX_IDENTITY_PARTS)
                        .map(MatchResult::group)
                        .collect(Collectors.toSet()))
                .exceptionally(thrown -> Set.of());
    }
}
