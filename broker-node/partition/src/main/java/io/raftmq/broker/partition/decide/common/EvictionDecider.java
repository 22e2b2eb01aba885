package io.raftmq.broker.partition.decide.common;

import io.raftmq.broker.partition.format.DeadLetterRecord;
import io.raftmq.broker.partition.format.PartitionRecord;
import io.raftmq.broker.partition.model.DeadLetterNames;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.Kept;
import io.raftmq.broker.partition.model.group.OutstandingTable;
import io.raftmq.broker.partition.model.group.Run;
import io.raftmq.broker.partition.query.MessagePlaces;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.broker.partition.state.QueueIndex;
import io.raftmq.client.wire.BatchTraits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Bounds the groups in memory by making the least recently used ones dormant. */
public final class EvictionDecider {
    static final long IDLE_MS = 30_000;
    /** A group with more outstanding messages and dead letters stays resident: they need more work than a sweep does. */
    static final int MAX_MESSAGES = 2_000;
    /** Groups and message locations per round. */
    private static final int MAX_WORK = 2_000;

    private final Pipeline pipeline;
    private final PartitionState applied;
    private final QueueIndex queue;
    private final MessagePlaces places;
    private @Nullable ProposedEntry last;
    private int opened;

    public EvictionDecider(Pipeline pipeline, PartitionState applied, QueueIndex queue, MessagePlaces places) {
        this.queue = queue;
        this.pipeline = pipeline;
        this.applied = applied;
        this.places = places;
    }

    /** Dormant groups came with the same feature level as ledgers. */
    boolean isEnabled() {
        return pipeline.keepsLedgers();
    }

    /** During a burst of new groups, even recently used ones are evicted beyond twice the limit. */
    void beforeOpen(long time) {
        int limit = pipeline.limits().maxGroups();
        if (++opened > limit / 8 && !isEvicting()) {
            opened = 0;
            evict(2L * limit, Long.MAX_VALUE, time);
        }
    }

    public void evictIdle(long time) {
        pipeline.view().dropGroupCopies();
        if (!isEvicting()) {
            evict(pipeline.limits().maxGroups(), time - IDLE_MS, time);
        }
    }

    private boolean isEvicting() {
        return last != null && last.outcome() == null;
    }

    private void evict(long limit, long usedBeforeMs, long time) {
        long excess = applied.groups.size() - applied.groups.dormant().size() - limit;
        if (excess <= 0 || !isEnabled()) {
            return;
        }
        PartitionState view = pipeline.view();
        Iterator<ConsumerGroup> candidates = applied.groups.held().stream()
                .filter(group -> view.groups.usedMs(group) < usedBeforeMs)
                .sorted(Comparator.comparingLong(view.groups::usedMs).thenComparingLong(ConsumerGroup::committedMs))
                .iterator();
        ProposedEntry entry = null;
        int work = 0;
        while (excess > 0 && work < MAX_WORK && candidates.hasNext()) {
            ConsumerGroup group = view.groups.find(candidates.next().number(), view.head.logStart());
            List<Kept> kept = group == null ? null : locations(group);
            if (group != null && kept != null) {
                if (!kept.isEmpty()) {
                    pipeline.append(new DeadLetterRecord.Keep(group.number(), kept), time);
                }
                entry = pipeline.append(new PartitionRecord.EvictGroup(group.number()), time);
                work += 1 + kept.size();
                excess--;
            }
        }
        if (entry != null) {
            last = entry;
            entry.whenSettled(outcome -> view.dropGroupCopies());
        }
    }

    /** Where the outstanding messages lie, which trims will not look for any more. Null if the group must stay resident. */
    private @Nullable List<Kept> locations(ConsumerGroup group) {
        OutstandingTable table = group.outstanding();
        // Each trim must visit the cursors of a lite group.
        if (group.isLite()
                || table.messages() + group.deadLetters().held() > MAX_MESSAGES
                || table.messages() != table.residentMessages()) {
            return null;
        }
        List<Kept> all = new ArrayList<>();
        if (!DeadLetterNames.isReader(group.name())) {
            for (Run run : table.within(pipeline.view().head.logStart(), Long.MAX_VALUE)) {
                if (run.end() > applied.head.endOffset()) {
                    return null;
                }
                all.addAll(places.places(group, run.first(), run.end()));
            }
        }
        return all.stream().anyMatch(this::hasTimeToLive) ? null : all;
    }

    /** Keeping such a message would exempt it from expiry. */
    private boolean hasTimeToLive(Kept part) {
        QueueEntry batch = Objects.requireNonNull(queue.floor(part.first()));
        BatchTraits traits = queue.traits(batch);
        return !traits.isNone()
                && LongStream.range(part.first(), part.end())
                        .anyMatch(offset ->
                                traits.get((int) (offset - batch.baseOffset())).hasTtl());
    }
}
