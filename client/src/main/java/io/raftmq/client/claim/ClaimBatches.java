package io.raftmq.client.claim;

import io.raftmq.client.ClaimKey;
import io.raftmq.client.FailureCode;
import io.raftmq.client.net.Completion;
import io.raftmq.client.net.RequestException;
import io.raftmq.client.wire.proto.ClaimAction;
import io.raftmq.client.wire.proto.ClaimBatchRequest;
import io.raftmq.client.wire.proto.ClaimBatchResponse;
import io.raftmq.client.wire.proto.ClaimRequest;
import io.raftmq.client.wire.proto.ClaimResponse;
import io.raftmq.client.wire.proto.SettleClaimRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Sends claims and their settlements in batches. Each partition has one request in flight per group, and what arrives meanwhile
 * shares the next, so a claim never overtakes an earlier settlement of its key. Callers bound the queues. Thread-safe; never blocks.
 */
final class ClaimBatches {
    /** Keeps a request short on the broker's event loop. */
    private static final int MAX_STEPS = 512;
    /** Fits the smallest frame size that a broker can be set to. */
    private static final int MAX_BYTES = 48 << 10;
    /** Requests in flight to a partition whose leader predates batches. */
    private static final int MAX_SINGLES = 32;

    private static final Duration PROBE_AGAIN_AFTER = Duration.ofMinutes(1);

    /** Where a key's claim is stored. */
    record Home(String topic, String group, int partition) {}

    /** One item of a batch. */
    sealed interface Step {
        Home home();

        ClaimKey key();

        CompletableFuture<?> result();
    }

    /** A claim that does not wait. If its status is neither granted nor succeeded, a single request tells why. */
    record Claim(Home home, ClaimKey key, ClaimRequest request, CompletableFuture<ClaimResponse> result)
            implements Step {
        static Claim of(Home home, ClaimKey key, Duration lease) {
            ClaimRequest request = ClaimRequest.newBuilder()
                    .setKey(key.key())
                    .setOwner(ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE))
                    .setLeaseMs(Math.toIntExact(lease.toMillis()))
                    .build();
            return new Claim(home, key, request, new CompletableFuture<>());
        }
    }

    private record Settle(Home home, ClaimKey key, SettleClaimRequest request, CompletableFuture<Boolean> result)
            implements Step {}

    private final ClaimCalls calls;
    /** Has a queue, perhaps an empty one, for each partition with a request in flight. */
    private final Map<Home, Queue<Step>> queues = new HashMap<>();

    private volatile long supportedFromNanos = System.nanoTime();

    ClaimBatches(ClaimCalls calls) {
        this.calls = calls;
    }

    /** False for a while after a broker has refused a batch as unknown. */
    boolean isSupported() {
        return System.nanoTime() - supportedFromNanos >= 0;
    }

    /** Null if the topic's route is not cached. */
    @Nullable
    Home homeOf(ClaimKey key) {
        int partition = calls.cachedHome(key);
        return partition < 0 ? null : new Home(key.topic(), key.group(), partition);
    }

    /** Completes when the settlement of a granted claim is committed. */
    CompletableFuture<?> settle(Claim claim, long token, ClaimAction action, Duration duration) {
        SettleClaimRequest request = SettleClaimRequest.newBuilder()
                .setKey(claim.key().key())
                .setToken(token)
                .setAction(action)
                .setDurationMs(Math.toIntExact(duration.toMillis()))
                .build();
        Settle step = new Settle(claim.home(), claim.key(), request, new CompletableFuture<>());
        submit(List.of(step));
        return step.result();
    }

    void submit(List<? extends Step> steps) {
        List<Home> idle = new ArrayList<>();
        synchronized (this) {
            for (Step step : steps) {
                Queue<Step> queue = queues.get(step.home());
                if (queue == null) {
                    queue = new ArrayDeque<>();
                    queues.put(step.home(), queue);
                    idle.add(step.home());
                }
                queue.add(step);
            }
        }
        idle.forEach(this::sendNext);
    }

    /** A loop and not a recursion, because the requests of a closed client fail at once. */
    private void sendNext(Home home) {
        while (true) {
            boolean batched = isSupported();
            List<Step> steps = take(home, batched ? MAX_STEPS : MAX_SINGLES);
            if (steps.isEmpty()) {
                return;
            }
            CompletableFuture<?> answered = send(home, steps, batched);
            if (!answered.isDone()) {
                var unused = answered.whenComplete((done, thrown) -> sendNext(home));
                return;
            }
        }
    }

    private synchronized List<Step> take(Home home, int most) {
        Queue<Step> queue = queues.getOrDefault(home, new ArrayDeque<>());
        List<Step> steps = new ArrayList<>();
        int bytes = 0;
        while (!queue.isEmpty() && steps.size() < most && bytes < MAX_BYTES) {
            Step step = queue.remove();
            bytes += (step instanceof Claim claim ? claim.request() : ((Settle) step).request()).getSerializedSize();
            steps.add(step);
        }
        if (steps.isEmpty()) {
            queues.remove(home);
        }
        return steps;
    }

    private CompletableFuture<?> send(Home home, List<Step> steps, boolean batched) {
        try {
            return batched
                    ? Completion.after(
                            calls.batch(home.topic(), home.partition(), request(home, steps)),
                            response -> answered(steps, response),
                            failure -> failed(home, steps, failure))
                    : CompletableFuture.allOf(
                            steps.stream().map(this::sendAlone).toArray(CompletableFuture<?>[]::new));
        } catch (OutOfMemoryError e) { // or the partition's queue would never move again
            steps.forEach(step -> step.result().completeExceptionally(e));
            return CompletableFuture.completedFuture(null);
        }
    }

    private static ClaimBatchRequest.Builder request(Home home, List<Step> steps) {
        ClaimBatchRequest.Builder request = ClaimBatchRequest.newBuilder().setGroup(home.group());
        for (Step step : steps) {
            if (step instanceof Claim claim) {
                request.addClaims(claim.request());
            } else if (step instanceof Settle settle) {
                request.addSettlements(settle.request());
            }
        }
        return request;
    }

    private static void answered(List<Step> steps, ClaimBatchResponse response) {
        int claims = 0;
        int settlements = 0;
        for (Step step : steps) {
            if (step instanceof Claim claim && claims < response.getClaimsCount()) {
                claim.result().complete(response.getClaims(claims++));
            } else if (step instanceof Settle settle && settlements < response.getSettlementsCount()) {
                int error = response.getSettlements(settlements++);
                if (error == 0) {
                    settle.result().complete(true);
                } else {
                    settle.result()
                            .completeExceptionally(RequestException.result(
                                    error, "claim " + settle.request().getToken() + " was not settled"));
                }
            } else {
                step.result()
                        .completeExceptionally(RequestException.local(
                                FailureCode.INTERNAL, "the response does not match the request"));
            }
        }
    }

    private void failed(Home home, List<Step> steps, RequestException failure) {
        if (failure.code() != FailureCode.UNKNOWN_API) {
            steps.forEach(step -> step.result().completeExceptionally(failure));
            return;
        }
        supportedFromNanos = System.nanoTime() + PROBE_AGAIN_AFTER.toNanos();
        synchronized (this) {
            Queue<Step> again = new ArrayDeque<>(steps);
            again.addAll(queues.getOrDefault(home, new ArrayDeque<>()));
            queues.put(home, again);
        }
    }

    private CompletableFuture<?> sendAlone(Step step) {
        if (step instanceof Claim claim) {
            ClaimRequest request = claim.request();
            return Completion.after(
                    calls.claim(
                            claim.key(), request.getOwner(), Duration.ofMillis(request.getLeaseMs()), Duration.ZERO),
                    claim.result()::complete,
                    claim.result()::completeExceptionally);
        }
        Settle settle = (Settle) step;
        SettleClaimRequest request = settle.request();
        return Completion.after(
                calls.settle(
                        settle.key(),
                        request.getToken(),
                        request.getAction(),
                        Duration.ofMillis(request.getDurationMs())),
                response -> settle.result().complete(true),
                settle.result()::completeExceptionally);
    }
}
