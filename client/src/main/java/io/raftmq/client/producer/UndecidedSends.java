package io.raftmq.client.producer;

import io.raftmq.client.FailureCode;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.net.ClientThreads;
import io.raftmq.client.net.Completion;
import io.raftmq.client.net.Reply;
import io.raftmq.client.net.RequestException;
import io.raftmq.client.wire.ErrorCode.Retry;
import io.raftmq.client.wire.proto.ProduceResponse;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One partition's sends whose dedupe key an undecided transaction holds. They leave the producer's sequence, so that later sends
 * go on, and are retried in turn without a producer id: their keys keep them from being stored twice. One that a later message
 * of its message group overtakes fails instead, so that the group's order holds.
 *
 * <p>Thread-safe. The partition's sender calls in under its own lock and is never called back.
 */
final class UndecidedSends {
    /** Brokers without {@code undecided_slots} respond BUSY with this text. */
    private static final String OLD_BROKERS_TEXT =
            "a transaction that is not decided yet has a message under the same dedupe key";

    private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
    private static final Duration PAUSE = Duration.ofMillis(500);

    private final PartitionLink link;
    private final Duration deliveryTimeout;
    private final Duration requestTimeout;
    private final Completions completions;
    private final ClientThreads threads;
    /** Batches of one message, oldest first. */
    private final Set<Batch> waiting = new LinkedHashSet<>();
    /** The waiting send of each message group that nothing has overtaken. */
    private final Map<String, Batch> lastOfGroup = new HashMap<>();
    /** For a waiting send of a message group: the remainder of its batch, which may hold earlier messages of that group. */
    private final Map<Batch, Batch> behind = new HashMap<>();
    /** What the current round has yet to try. */
    private final Deque<Batch> round = new ArrayDeque<>();

    private boolean retrying;

    UndecidedSends(
            PartitionLink link,
            Duration deliveryTimeout,
            Duration requestTimeout,
            Completions completions,
            ClientThreads threads) {
        this.link = link;
        this.deliveryTimeout = deliveryTimeout;
        this.requestTimeout = requestTimeout;
        this.completions = completions;
        this.threads = threads;
    }

    static RequestException refusal() {
        return RequestException.local(
                FailureCode.BUSY,
                "an unresolved transaction holds the same dedupe key; send the message again once that transaction is resolved");
    }

    static boolean isOldBrokersRefusal(RequestException failure) {
        return failure.code() == FailureCode.BUSY
                && String.valueOf(failure.getMessage()).startsWith(OLD_BROKERS_TEXT);
    }

    /** Whether the first unresolved batch has undecided keys and none after it can have been stored. */
    static boolean blocks(Deque<Batch> unresolved, long nowNanos) {
        Batch head = unresolved.peek();
        return head != null
                && head.undecided() != null
                && !head.isExpired(nowNanos)
                && (!head.isOutcomeUnknown() || unresolved.stream().skip(1).allMatch(UndecidedSends::isAbsent));
    }

    private static boolean isAbsent(Batch batch) {
        return !batch.isOutcomeUnknown()
                || batch.lastFailedWith(FailureCode.SEQUENCE_GAP)
                || batch.lastFailedWith(FailureCode.UNKNOWN_PRODUCER);
    }

    /**
     * Takes the undecided messages out of the batch that {@link #blocks} the queue, whose sequences then start again. If the broker
     * did not name them, the batch is halved instead, until they stand alone.
     */
    synchronized void takeFrom(BatchQueue queue) {
        Batch head = queue.unresolved().element();
        List<PendingSend> sends = head.sends();
        Set<Integer> undecided =
                new TreeSet<>(head.count() == 1 ? List.of(0) : Objects.requireNonNull(head.undecided()));
        undecided.removeIf(slot -> slot < 0 || slot >= sends.size());
        List<Integer> others = IntStream.range(0, sends.size())
                .filter(slot -> !undecided.contains(slot))
                .boxed()
                .toList();
        List<List<Integer>> slots = new ArrayList<>();
        undecided.forEach(slot -> slots.add(List.of(slot)));
        int half = undecided.isEmpty() ? others.size() / 2 : 0;
        Stream.of(others.subList(0, half), others.subList(half, others.size()))
                .filter(part -> !part.isEmpty())
                .forEach(slots::add);
        List<Batch> parts = head.split(slots);

        queue.unresolved().remove();
        queue.unresolved().forEach(Batch::provenAbsent);
        queue.beginAnew();
        Set<String> laterGroups = queue.unsentGroups();
        for (int i = parts.size() - 1; i >= undecided.size(); i--) {
            queue.ready().addFirst(parts.get(i));
        }
        Set<PendingSend> overtaken = new HashSet<>();
        for (int slot = sends.size() - 1; slot >= 0; slot--) {
            String group = sends.get(slot).messageGroup();
            if (group != null && !laterGroups.add(group)) {
                overtaken.add(sends.get(slot));
            }
        }
        Batch remainder = others.isEmpty() ? null : parts.get(undecided.size());
        parts.subList(0, undecided.size())
                .forEach(part -> add(part, overtaken.contains(part.sends().get(0)), remainder));
    }

    private void add(Batch batch, boolean overtaken, @Nullable Batch remainder) {
        batch.failed(refusal());
        String group = groupOf(batch);
        // A send of the group that already waits is a later one: it was taken from this batch before.
        if (overtaken || lastOfGroup.containsKey(group)) {
            giveUp(batch);
            return;
        }
        waiting.add(batch);
        if (group != null) {
            lastOfGroup.put(group, batch);
            if (remainder != null) {
                behind.put(batch, remainder);
            }
        }
        if (!retrying) {
            retrying = true;
            threads.after(FIRST_PAUSE, this::retryNext);
        }
    }

    /** Another message of this group is being sent. */
    synchronized void overtake(String messageGroup) {
        Batch earlier = lastOfGroup.remove(messageGroup);
        if (earlier != null && !earlier.isOnTheWay()) {
            giveUp(earlier);
        }
    }

    private synchronized void retryNext() {
        if (round.isEmpty()) {
            behind.values().removeIf(Batch::isEnded);
            waiting.stream().filter(batch -> !behind.containsKey(batch)).forEach(round::add);
        }
        while (!round.isEmpty() && !waiting.contains(round.element())) {
            round.remove();
        }
        Batch batch = round.poll();
        PartitionLink.Target target = batch == null ? null : link.target();
        if (batch == null || target == null) {
            pause();
            return;
        }
        batch.onTheWay(true);
        CompletableFuture<Reply<ProduceResponse>> sent;
        try {
            sent = link.send(target, batch, batch.timeout(requestTimeout));
        } catch (OutOfMemoryError e) {
            sent = CompletableFuture.failedFuture(RequestException.connection("out of memory while sending", true, e));
        }
        Completion.then(
                sent,
                reply -> answered(batch, target, reply.header()),
                failure -> refused(batch, target, link.weighed(failure)));
    }

    private synchronized void answered(Batch batch, PartitionLink.Target target, ProduceResponse answer) {
        if (answer.getUndecidedSlotsCount() > 0) {
            refused(batch, target, refusal());
            return;
        }
        remove(batch);
        completions.stored(batch, target.topicUid(), link, answer);
        goOn();
    }

    private synchronized void refused(Batch batch, PartitionLink.Target target, RequestException failure) {
        batch.onTheWay(false);
        batch.failed(failure);
        String group = groupOf(batch);
        if (failure.retry() == Retry.NEVER || (group != null && lastOfGroup.get(group) != batch)) {
            giveUp(batch);
        }
        if (failure.code() == FailureCode.BUSY || failure.retry() == Retry.NEVER) {
            goOn();
        } else {
            var unused = link.heal(target, failure);
            pause();
        }
    }

    private void goOn() {
        if (round.isEmpty()) {
            pause();
        } else {
            threads.after(Duration.ZERO, this::retryNext);
        }
    }

    private void pause() {
        round.clear();
        retrying = !waiting.isEmpty();
        if (retrying) {
            threads.after(PAUSE, this::retryNext);
        }
    }

    synchronized void giveUpExpired(long nowNanos) {
        waiting.stream()
                .filter(batch -> batch.isExpired(nowNanos) && !batch.isOnTheWay())
                .toList()
                .forEach(this::giveUp);
    }

    /** Completes when everything that waits now is stored or has failed. */
    synchronized CompletableFuture<?> drained() {
        return CompletableFuture.allOf(waiting.stream().map(Batch::ended).toArray(CompletableFuture<?>[]::new));
    }

    synchronized void close() {
        for (Batch batch : List.copyOf(waiting)) {
            remove(batch);
            completions.failed(
                    batch,
                    new RaftMqException(
                            FailureCode.CLOSED,
                            false,
                            batch.isOnTheWay() || batch.isOutcomeUnknown(),
                            "the producer was closed while an unresolved transaction held the dedupe key in " + link));
        }
    }

    private void giveUp(Batch batch) {
        remove(batch);
        completions.givenUp(batch, link, deliveryTimeout, System.nanoTime());
    }

    private void remove(Batch batch) {
        waiting.remove(batch);
        behind.remove(batch);
        lastOfGroup.remove(groupOf(batch), batch);
    }

    private static @Nullable String groupOf(Batch batch) {
        return batch.sends().get(0).messageGroup();
    }
}
