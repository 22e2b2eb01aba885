package io.raftmq.broker.gateway.common.lease;

import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.common.GatewayPeers;
import io.raftmq.client.wire.proto.GatewayProgress;
import io.raftmq.client.wire.proto.GatewayProgressRequest;
import io.raftmq.client.wire.proto.GatewayRequest;
import io.raftmq.client.wire.proto.GatewayResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/**
 * A push consumer queues the messages of all its connections for one listener. Before a message times out, its connection therefore
 * asks all nodes what the consumer has finished on the others. It also asks before it delivers suspects. Thread-safe.
 */
public final class SharedProgress {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** Shorter than the pause that a claim causes. */
    private static final Duration CLAIM_TIMEOUT = Duration.ofMillis(500);

    /** Well within a first lease, and within a receive's deadline. */
    private static final int MAX_WAIT_MS = 1_000;

    private static final int MAX_BACKOFF_MS = 200;

    /** What to do with leased messages. */
    public enum Admission {
        DELIVER,
        /** The consumer holds nothing else. */
        DELIVER_FIRST,
        HAND_BACK
    }

    private final GatewayPeers peers;
    private final Map<GatewayProgressRequest, Set<LeaseConsumer>> connections = new ConcurrentHashMap<>();

    public SharedProgress(GatewayPeers peers) {
        this.peers = peers;
        peers.register(GatewayRequest.KindCase.PROGRESS, request -> report(request.getProgress()));
    }

    public void add(LeaseConsumer consumer) {
        if (consumer.client().isOpen()) {
            connections.compute(key(consumer), (key, known) -> {
                Set<LeaseConsumer> all = known == null ? ConcurrentHashMap.newKeySet() : known;
                all.add(consumer);
                return all;
            });
        }
    }

    public void remove(LeaseConsumer consumer) {
        connections.computeIfPresent(key(consumer), (key, all) -> all.remove(consumer) && all.isEmpty() ? null : all);
    }

    /** Called once a second, on the consumer's event loop. */
    public void update(LeaseConsumer consumer) {
        LeaseClient client = consumer.client();
        if (!consumer.renewal().isInDoubt(consumer.consumeTimeoutMs(), client.nowMs())) {
            return;
        }
        var unused = ask(consumer, false, TIMEOUT);
    }

    /**
     * Decides when a push consumer gets leased messages. Suspects wait until it holds nothing else, and other messages wait for them.
     *
     * @param action runs once, on the consumer's event loop, and must act before it returns
     */
    public void admit(LeaseConsumer consumer, Leased leased, Consumer<Admission> action) {
        admit(consumer, !leased.suspects().isEmpty(), consumer.client().nowMs() + MAX_WAIT_MS, action);
    }

    private void admit(LeaseConsumer consumer, boolean suspects, long deadlineMs, Consumer<Admission> action) {
        LeaseClient client = consumer.client();
        AutoRenewal renewal = consumer.renewal();
        SuspectTurn turn = renewal.turn();
        long nowMs = client.nowMs();
        Runnable retry = () -> {
            var unused = client.later(
                    1 + ThreadLocalRandom.current().nextInt(MAX_BACKOFF_MS),
                    () -> admit(consumer, suspects, deadlineMs, action));
        };
        boolean needsTurn = suspects && turn.keepWaiting(renewal.lastOutcomeMs(), consumer.consumeTimeoutMs(), nowMs);
        if (!needsTurn && !turn.isPaused(nowMs)) {
            action.accept(Admission.DELIVER);
        } else if (nowMs >= deadlineMs || !client.isOpen()) {
            action.accept(Admission.HAND_BACK);
        } else if (!needsTurn || turn.isClaimed()) {
            retry.run();
        } else {
            turn.claim();
            var unused = ask(consumer, true, CLAIM_TIMEOUT)
                    .thenAcceptAsync(
                            idle -> {
                                boolean won = idle && renewal.isIdle();
                                turn.endClaim(won);
                                if (won) {
                                    action.accept(Admission.DELIVER_FIRST);
                                } else {
                                    retry.run();
                                }
                            },
                            client.loop());
        }
    }

    /** Merges all nodes' answers, and completes with whether the other connections are idle. Those of a node that fails count as idle. */
    private CompletableFuture<Boolean> ask(LeaseConsumer consumer, boolean pause, Duration timeout) {
        LeaseClient client = consumer.client();
        GatewayRequest request = GatewayRequest.newBuilder()
                .setProgress(key(consumer).toBuilder().setPause(pause))
                .build();
        CompletableFuture<Boolean> idle = new CompletableFuture<>();
        List<CompletableFuture<Void>> answers = client.image().nodes().keySet().stream()
                .map(node -> node == client.node().config().nodeId()
                        ? peers.callHere(request)
                        : peers.call(node, request, timeout))
                .map(answer -> answer.thenAcceptAsync(
                        response -> {
                            consumer.renewal().merge(response.getProgress(), client.nowMs());
                            if (consumer.renewal().isBusyElsewhere(response.getProgress())) {
                                idle.complete(false);
                            }
                        },
                        client.loop()))
                .toList();
        var timer = client.later(timeout.toMillis(), () -> idle.complete(true));
        var unused = CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .whenComplete((all, thrown) -> {
                    timer.cancel(false);
                    idle.complete(true);
                });
        return idle;
    }

    private CompletableFuture<GatewayResponse> report(GatewayProgressRequest request) {
        GatewayProgressRequest key = request.toBuilder().clearPause().build();
        return Futures.all(connections.getOrDefault(key, Set.of()).stream()
                        .map(consumer -> read(consumer, request.getPause()))
                        .toList())
                .thenApply(parts -> {
                    GatewayProgress.Builder all = GatewayProgress.newBuilder();
                    parts.forEach(all::mergeFrom);
                    return GatewayResponse.newBuilder().setProgress(all).build();
                });
    }

    private static CompletableFuture<GatewayProgress> read(LeaseConsumer consumer, boolean pause) {
        LeaseClient client = consumer.client();
        return CompletableFuture.supplyAsync(
                () -> {
                    if (pause) {
                        consumer.renewal().turn().pause(client.nowMs());
                    }
                    return consumer.renewal().progress(consumer.consumeTimeoutMs(), client.nowMs());
                },
                client.loop());
    }

    private static GatewayProgressRequest key(LeaseConsumer consumer) {
        return GatewayProgressRequest.newBuilder()
                .setGroup(consumer.group())
                .setClientId(consumer.client().id())
                .build();
    }
}
