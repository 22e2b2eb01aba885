package io.raftmq.broker.partition.decide.common;

import io.raftmq.broker.partition.decide.common.OffsetReads.Committer;
import io.raftmq.broker.partition.format.PartitionRecord.CommitOffset;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Accepted commits of classic groups that nobody awaits. They stay in the leader's memory until they can join an entry, or are due.
 * Each only moves a stored offset forward, so its loss repeats messages and skips none. It is void once anything else has changed
 * the stored offset, such as a reset or a deletion.
 */
public final class DeferredOffsets {
    /** A group's unawaited commits are stored at most this often, since every replica replays each. */
    public static final long INTERVAL_MS = 1_000;

    /** So much progress is worth an entry of its own. */
    static final int MANY_MESSAGES = 100;

    /** Outlasts a leadership transfer or a change of voters. */
    static final long SUSPEND_MS = 10_000;

    private final Pipeline pipeline;
    private final GroupOpener opener;
    private final OffsetReads reads;

    /** Oldest first. */
    private final Map<String, Deferred> byGroup = new LinkedHashMap<>(2);

    private @Nullable ProposedEntry unapplied;
    private long suspendedUntilMs;

    /** No offset joins an entry before this group time. */
    private long nextJoinMs;

    /** @param sinceMs when the oldest commit that it replaces arrived, as {@link Now#leadingMs} */
    private record Deferred(int group, CommittedOffset base, long offset, long sinceMs) {
        boolean appliesTo(ConsumerGroup current) {
            return current.number() == group && base.equals(current.committed());
        }
    }

    public DeferredOffsets(Pipeline pipeline, GroupOpener opener, OffsetReads reads) {
        this.pipeline = pipeline;
        this.opener = opener;
        this.reads = reads;
    }

    /** Returns false if the offset must be stored now. */
    public boolean defer(ConsumerGroup group, long offset, Now now) {
        CommittedOffset base = group.committedOrNothing();
        if (now.leadingMs() < suspendedUntilMs
                || (offset - base.offset() >= MANY_MESSAGES && now.groupMs() - group.committedMs() >= INTERVAL_MS)) {
            return false;
        }
        Deferred older = byGroup.get(group.name());
        byGroup.put(
                group.name(),
                new Deferred(group.number(), base, offset, older == null ? now.leadingMs() : older.sinceMs()));
        return true;
    }

    /** The group's offset as it will be stored. */
    public CommittedOffset latest(ConsumerGroup group) {
        Deferred deferred = byGroup.get(group.name());
        return deferred != null && deferred.appliesTo(group)
                ? deferred.base().at(deferred.offset())
                : group.committedOrNothing();
    }

    public boolean contains(String group) {
        return byGroup.containsKey(group);
    }

    public boolean isEmpty() {
        return byGroup.isEmpty();
    }

    /** For when a later offset is stored. */
    public void discard(String group) {
        byGroup.remove(group);
    }

    /**
     * Stores all offsets if they can join an open entry, or if one has waited for {@code maxWaitMs}.
     *
     * @return the milliseconds until the next is due: 0 if the partition is too busy to store it, Long.MAX_VALUE if there is none
     */
    public long storeDue(long maxWaitMs, Now now) {
        if (byGroup.isEmpty()) {
            return Long.MAX_VALUE;
        }
        long leftMs = now.leadingMs() < suspendedUntilMs
                ? 0
                : Math.max(0, byGroup.values().iterator().next().sinceMs() + maxWaitMs - now.leadingMs());
        ProposedEntry latest = pipeline.latest();
        if (leftMs == 0 || (latest != null && latest.isOpen() && now.groupMs() >= nextJoinMs)) {
            storeAll(now.groupMs());
        }
        return byGroup.isEmpty() ? Long.MAX_VALUE : leftMs;
    }

    /** Defers nothing for a while, because this leader is about to be replaced. */
    public void suspend(Now now) {
        suspendedUntilMs = now.leadingMs() + SUSPEND_MS;
    }

    /** Does nothing while the partition is too busy. */
    public void storeAll(long nowMs) {
        if (!byGroup.isEmpty() && pipeline.refused() == null) {
            nextJoinMs = nowMs + INTERVAL_MS;
            List.copyOf(byGroup.keySet()).forEach(group -> store(group, nowMs));
        }
    }

    /** The last entry with such an offset, until it has settled. */
    public @Nullable ProposedEntry unapplied() {
        return unapplied;
    }

    /** Only while the pipeline accepts requests. */
    public void store(String name, long nowMs) {
        Deferred deferred = byGroup.remove(name);
        ConsumerGroup group = deferred == null ? null : opener.find(name);
        if (deferred != null && group != null && deferred.appliesTo(group)) {
            CommitOffset record =
                    new CommitOffset(group.number(), deferred.base().at(deferred.offset()));
            ProposedEntry entry =
                    reads.commit(group, deferred.offset(), Committer.CLASSIC, record, pipeline.time(nowMs));
            unapplied = entry;
            entry.whenSettled(outcome -> unapplied = entry.equals(unapplied) ? null : unapplied);
        }
    }
}
