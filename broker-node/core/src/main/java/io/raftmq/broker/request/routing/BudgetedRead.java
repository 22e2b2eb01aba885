package io.raftmq.broker.request.routing;

import com.google.protobuf.Message;
import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.api.Caller;
import io.raftmq.broker.api.Failures;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.api.ReservedMemory;
import io.raftmq.broker.api.Response;
import io.raftmq.broker.api.ResponseMemory;
import io.raftmq.broker.request.common.Waits;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.AckRun;
import io.raftmq.client.wire.proto.ChangeInvisibleRequest;
import io.raftmq.client.wire.proto.FetchRequest;
import io.raftmq.client.wire.proto.Lease;
import io.raftmq.client.wire.proto.ReceiveRequest;
import io.raftmq.client.wire.proto.ReceiveResponse;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A front end's request for messages, within the {@link ResponseMemory}. It holds nothing until the partition has something to send.
 * If there is no memory then, the partition neither reads nor leases, and names the size. The request waits for that much on this
 * node, and is repeated. No node thus waits for another one's memory.
 *
 * <p>A response may still not fit: it expands more than the last one, or another node sent it on credit. It is then dropped, its
 * leases are handed back, and the request waits in the same way.
 */
final class BudgetedRead<T extends Message> {
    private static final Set<ApiKey<?, ?>> APIS = Set.of(
            ApiKey.FETCH,
            ApiKey.RECEIVE,
            ApiKey.FIND_MESSAGES,
            ApiKey.TRACE_MESSAGE,
            ApiKey.LIST_DEAD_LETTERS,
            ApiKey.CHECK_TRANSACTIONS);

    /** Above what RocketMQ's consumers ask for, so that only a large message costs a second round trip. */
    static final int MAX_CREDIT = 2 << 20;

    /** Large responses queue on the links, and giving up on a receive would leave its leases to run out. */
    private static final Duration LARGE_RECEIVE_TIMEOUT = Duration.ofSeconds(20);

    private static final int RETRY_MS = 100;
    private static final int HAND_BACK_TRIES = 50;

    private final RoutedApi api;
    private final Caller caller;
    private final Request<T> request;
    private final ReservedMemory memory;
    private final Expansions expansions;
    private final Target target;
    private final long deadlineNanos;
    private final CompletableFuture<Response<T>> result = new CompletableFuture<>();

    BudgetedRead(RoutedApi api, Caller caller, Request<T> request, ReservedMemory memory, Expansions expansions) {
        this.api = api;
        this.caller = caller;
        this.request = request;
        this.memory = memory;
        this.expansions = expansions;
        this.target = Target.of(request);
        this.deadlineNanos = System.nanoTime()
                + Math.max(
                        TimeUnit.MILLISECONDS.toNanos(target.waitMs()),
                        request.timeout().toNanos() / 2);
    }

    static boolean returnsMessages(ApiKey<?, ?> api) {
        return APIS.contains(api);
    }

    /** Called, and completed, on the caller's event loop. */
    CompletableFuture<Response<T>> start() {
        ResponseMemory budget = memory.budget();
        boolean contended = budget.isContended();
        long share = contended ? budget.smallLimit() : budget.limit() / 8;
        long credit = Math.max(1, Math.min(MAX_CREDIT, (long) (share / (1 + memory.copies() * expansions.of(target)))));
        new Attempt(0, credit).send(contended ? limited(credit, false) : request);
        return result;
    }

    /** @param repeated it holds memory and so must not wait, and the offset that it has committed may be outdated */
    private Request<T> limited(long bytes, boolean repeated) {
        if (request.header() instanceof ReceiveRequest receive) {
            Request<T> timed = bytes > MAX_CREDIT
                    ? request.withTimeout(LARGE_RECEIVE_TIMEOUT).retryingFor(request.retryFor())
                    : request;
            return timed.withHeader(receive.toBuilder()
                    .setMaxBytes((int) Math.min(bytes, Waits.bytes(receive.getMaxBytes())))
                    .setMaxWaitMs(repeated ? 0 : receive.getMaxWaitMs())
                    .build());
        }
        if (request.header() instanceof FetchRequest fetch) {
            FetchRequest.Builder smaller = fetch.toBuilder()
                    .setMaxBytes((int) Math.min(bytes, Waits.bytes(fetch.getMaxBytes())))
                    .setMaxWaitMs(repeated ? 0 : fetch.getMaxWaitMs());
            if (repeated && fetch.getFence().hasClassic()) {
                smaller.getFenceBuilder().getClassicBuilder().clearCommitOffset();
            }
            return request.withHeader(smaller.build());
        }
        return request;
    }

    private long estimate(long storedBytes) {
        long decoded = (long) Math.ceil(storedBytes * expansions.of(target));
        return storedBytes + memory.copies() * Math.min(decoded, Math.max(storedBytes, ResponseCut.MAX_BYTES));
    }

    /** Runs {@code then} on the caller's loop with that much more memory, or fails the request. */
    private void await(long bytes, Runnable then) {
        CompletableFuture<Boolean> granted = memory.add(bytes, List.of(request.api(), memory.copies()), deadlineNanos);
        if (!granted.isDone()) {
            long leftMs = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
            caller.later((int) Math.max(0, leftMs), () -> granted.complete(false));
        }
        var unused = granted.thenAccept(success -> caller.later(0, () -> {
            if (success && caller.isOpen()) {
                then.run();
                return;
            }
            memory.release(success ? bytes : 0);
            result.completeExceptionally(new CallFailedException(Failures.noResponseMemory(0)));
        }));
    }

    /** Makes messages visible again without counting an attempt. If that fails, their leases run out. */
    private void handBack(List<Lease> leases, int tries, Runnable then) {
        if (leases.isEmpty() || !(request.header() instanceof ReceiveRequest receive)) {
            then.run();
            return;
        }
        ChangeInvisibleRequest.Builder change = ChangeInvisibleRequest.newBuilder()
                .setGroup(receive.getGroup())
                .setTopicUid(receive.getTopicUid())
                .setPartition(receive.getPartition())
                .setDeadLettersOf(receive.getDeadLettersOf());
        leases.forEach(lease -> change.addRuns(AckRun.newBuilder()
                .setFirstOffset(lease.getFirstOffset())
                .setCount(lease.getCount())
                .setLeaseId(lease.getLeaseId())));
        var unused = new RoutedCall<>(
                        api,
                        caller.detached(),
                        Request.of(ApiKey.CHANGE_INVISIBLE, change.build()),
                        ResponseRoom.UNCOUNTED)
                .start()
                .whenComplete((done, thrown) -> {
                    if (tries > 1 && thrown instanceof CallFailedException failed && failed.code() == ErrorCode.BUSY) {
                        caller.later(RETRY_MS, () -> handBack(leases, tries - 1, then));
                    } else {
                        then.run();
                    }
                });
    }

    /** One request to the partition. Its loop, a reader thread or a link's loop, and the caller's loop use it in turn. */
    private final class Attempt implements ResponseRoom {
        private final long credit;
        private final boolean repeated;
        private long held;
        /** What the response needs; 0 until it has arrived. */
        private long needed;

        private List<Lease> unwanted = List.of();
        private boolean ended;

        Attempt(long held, long credit) {
            this.held = held;
            this.repeated = held > 0;
            this.credit = credit;
        }

        void send(Request<T> sent) {
            var unused = new RoutedCall<>(api, caller, sent, this).start().whenComplete((response, thrown) -> {
                synchronized (this) {
                    ended = true;
                }
                if (thrown == null) {
                    succeeded(response);
                } else {
                    failed(thrown);
                }
            });
        }

        @Override
        public long credit() {
            return credit;
        }

        @Override
        public synchronized boolean reserve(long storedBytes) {
            return !ended && ((repeated && storedBytes <= credit) || growTo(estimate(storedBytes)));
        }

        private boolean growTo(long bytes) {
            if (bytes > held && memory.tryAdd(bytes - held)) {
                held = bytes;
            }
            return bytes <= held;
        }

        @Override
        public synchronized <R extends Message> Response<R> arrived(Response<R> response) {
            int stored = response.payload().remaining();
            if (stored == 0) {
                return response;
            }
            ResponseCut<R> cut = ResponseCut.of(response);
            expansions.record(target, cut.payload().remaining(), cut.decodedBytes());
            needed = stored + memory.copies() * cut.decodedBytes();
            unwanted = cut.surplus();
            if (!growTo(needed)) {
                if (request.api() != ApiKey.CHECK_TRANSACTIONS) {
                    unwanted = response.header() instanceof ReceiveResponse all ? all.getLeasesList() : List.of();
                    throw new CallFailedException(
                            Failures.noResponseMemory(cut.payload().remaining()));
                }
                // Checks cannot be handed back, so they wait as they are stored.
                memory.count(Math.max(0, stored - held));
                held = Math.max(held, stored);
            }
            return new Response<>(cut.header(), cut.payload(), needed);
        }

        private void succeeded(Response<T> response) {
            if (held < needed) {
                await(needed - held, () -> result.complete(response));
            } else {
                memory.release(held - needed);
                handBack(unwanted, HAND_BACK_TRIES, () -> result.complete(response));
            }
        }

        private void failed(Throwable thrown) {
            memory.release(held);
            long stored = thrown instanceof CallFailedException failed
                    ? failed.failure().getNeededBytes()
                    : 0;
            handBack(unwanted, HAND_BACK_TRIES, () -> {
                if (stored == 0 || (repeated && System.nanoTime() - deadlineNanos > 0)) {
                    result.completeExceptionally(thrown);
                    return;
                }
                // Never less than before, so that the repetitions end.
                long nextCredit = repeated ? Math.max(credit, stored) : stored;
                long bytes = Math.max(Math.max(held, needed), estimate(nextCredit));
                await(bytes, () -> new Attempt(bytes, nextCredit).send(limited(nextCredit, true)));
            });
        }
    }
}
