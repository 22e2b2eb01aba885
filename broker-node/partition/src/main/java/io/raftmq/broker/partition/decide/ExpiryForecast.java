package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.model.Delivery;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.Retention;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.time.Timeline;
import io.raftmq.broker.partition.query.GroupStandings;
import io.raftmq.broker.partition.result.PendingExpiry;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.broker.partition.state.QueueIndex;
import io.raftmq.broker.partition.state.scan.QueueScan;
import io.raftmq.meta.model.GroupSettings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Counts what the end of a grace period will delete, by the rules that will delete it. */
public final class ExpiryForecast {
    private static final int MAX_GROUPS = 100;
    private static final int MAX_LETTERS = 10_000;
    private static final int MAX_BATCHES = 1_000;
    private static final int MAX_SCANNED_BYTES = 16 << 20;

    private final Pipeline pipeline;
    private final PartitionState applied;
    private final QueueIndex queue;
    private final TrimDecider trim;
    private final DeadLetterDecider deadLetters;
    private final FailureDecider failures;

    ExpiryForecast(
            Pipeline pipeline,
            PartitionState applied,
            QueueIndex queue,
            TrimDecider trim,
            DeadLetterDecider deadLetters,
            FailureDecider failures) {
        this.pipeline = pipeline;
        this.applied = applied;
        this.queue = queue;
        this.trim = trim;
        this.deadLetters = deadLetters;
        this.failures = failures;
    }

    /**
     * @param subscribes whether a group that has a position here still counts
     * @param subscribers the groups that are owed the partition even without a position
     */
    public PendingExpiry in(
            long leftMs, Retention retention, Predicate<String> subscribes, Set<String> subscribers, long nowMs) {
        PartitionState view = pipeline.view();
        Timeline trusted = pipeline.timeline().afterGrace();
        Map<String, Long> positions = new GroupStandings(view.head.indexesLite() ? applied : view).positions();
        positions.keySet().removeIf(subscribes.negate());
        long consumed = positions.isEmpty() || !positions.keySet().containsAll(subscribers)
                ? view.head.logStart()
                : Collections.min(positions.values());
        long endMs = nowMs + leftMs;
        long newStart = trim.startUnder(retention, endMs);
        long kept = Math.max(consumed, newStart);
        return new PendingExpiry(
                leftMs,
                kept - consumed + byTimeToLive(kept, trusted, nowMs, endMs),
                Math.max(0, Math.min(newStart, consumed) - view.head.logStart()),
                letters(trusted, endMs),
                view.transactions
                        .expired(trusted, endMs, view.transactions.size())
                        .size());
    }

    /** Counts the messages from before the jump that can be delivered now, but no longer at {@code endMs}. */
    private long byTimeToLive(long from, Timeline trusted, long nowMs, long endMs) {
        Delivery now = new Delivery(pipeline.timeline(), nowMs, 1, false);
        Delivery then = new Delivery(trusted, endMs, 1, false);
        long count = 0;
        for (QueueEntry batch : queue.scan(from, new QueueScan(MAX_SCANNED_BYTES, MAX_BATCHES))) {
            if (batch.hasTraits() && pipeline.timeline().agedUntil(batch.storeTimeMs(), endMs) < endMs) {
                count += IntStream.range((int) Math.max(0, from - batch.baseOffset()), batch.count())
                        .mapToObj(queue.traits(batch)::get)
                        .filter(message -> then.isExpired(batch, message) && !now.isExpired(batch, message))
                        .count();
            }
        }
        return count;
    }

    private long letters(Timeline timeline, long endMs) {
        PartitionState view = pipeline.view();
        List<String> names = new ArrayList<>();
        for (ConsumerGroup group : view.groups.all()) {
            if (group.deadLetters().held() > 0) {
                names.add(group.name());
            }
        }
        view.groups.dormant().forEach(group -> {
            if (group.deadLetters() > 0 && names.size() < MAX_GROUPS && !names.contains(group.name())) {
                names.add(group.name());
            }
        });
        long letters = 0;
        for (String name : names) {
            ConsumerGroup group = view.groups.find(name, view.head.logStart());
            if (group != null && letters < MAX_LETTERS) {
                long keepMs = failures.settingsOf(group).deadLetterRetentionMs();
                letters += keepMs == GroupSettings.FOR_EVER
                        ? 0
                        : deadLetters.expired(group, keepMs, timeline, endMs).size();
            }
        }
        return letters;
    }
}
