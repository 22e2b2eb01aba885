package io.raftmq.broker.partition.decide.common;

import io.raftmq.broker.partition.model.group.ClassicQueue;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Who reads the partition for each classic, queue-bound or exclusive group, and how far it has fetched. This is only in the leader's
 * memory, and only tools read it. Times are group time.
 */
public final class QueueReaders {
    /** A classic client commits every 5 s, also while its cache is too full to pull. */
    private static final long SILENT_MS = 30_000;

    private static final long UNKNOWN = -1;

    private final int maxGroups;
    private final Map<String, Reader> byGroup = new LinkedHashMap<>(2, 0.75f, true);

    /**
     * What a group's reader has taken.
     *
     * @param client empty unless it is a classic client
     * @param from the committed offset, or where the reader began
     * @param heldSinceMs since when it has had unfinished messages without committing one; 0 if it has none
     */
    public record Holding(String client, long from, long inFlight, long heldSinceMs) {}

    private static final class Reader {
        private String client = "";
        private long position = UNKNOWN;
        private long sentEnd = UNKNOWN;
        private long sinceMs;
        private long seenMs;

        boolean mayBe(String other) {
            return other.isEmpty() || client.isEmpty() || client.equals(other);
        }

        boolean isSilent(long nowMs) {
            return nowMs - seenMs >= SILENT_MS;
        }
    }

    QueueReaders(int maxGroups) {
        this.maxGroups = maxGroups;
    }

    /** A member fetches from this offset, so it has no message from there on. */
    public void fetching(String group, String client, long offset, long nowMs) {
        if (group.isEmpty() || (!byGroup.containsKey(group) && Checks.group(group) != null)) {
            return;
        }
        Reader reader = seen(group, client, nowMs);
        reader.sentEnd = reader.sentEnd == UNKNOWN ? offset : Math.min(reader.sentEnd, offset);
        reader.position = reader.position == UNKNOWN ? offset : reader.position;
    }

    /** Its response has messages, the last of them just before {@code end}. */
    public void sent(String group, long end, long nowMs) {
        Reader reader = byGroup.get(group);
        if (reader != null) {
            reader.sinceMs = reader.sentEnd <= reader.position ? nowMs : reader.sinceMs;
            reader.sentEnd = end;
        }
    }

    /** A classic client commits, perhaps the same offset again. That does not displace a client that pulls. */
    public void committing(String group, String client, long nowMs) {
        Reader reader = byGroup.get(group);
        if (reader == null || reader.mayBe(client) || reader.isSilent(nowMs)) {
            seen(group, client, nowMs);
        }
    }

    void moved(String group, long offset, long nowMs) {
        Reader reader = byGroup.get(group);
        if (reader != null) {
            reader.position = offset;
            reader.sinceMs = nowMs;
        }
    }

    public void forget(String group) {
        byGroup.remove(group);
    }

    /** Null if nobody reads for the group. Only the metadata knows whether a native reader is still live. */
    public @Nullable Holding holding(String group, CommittedOffset committed, long start, long end, long nowMs) {
        Reader reader = byGroup.get(group);
        boolean classic = committed.epoch() <= ClassicQueue.EPOCH;
        if (reader == null || (classic && reader.isSilent(nowMs))) {
            return null;
        }
        long from = Math.max(start, committed.offset() < 0 ? reader.position : committed.offset());
        if (classic && ClassicQueue.of(committed).resetPending()) {
            return new Holding(reader.client, from, 0, 0);
        }
        // A client that only commits may have filled its cache under an earlier leader.
        boolean holds = from < (reader.sentEnd == UNKNOWN ? end : reader.sentEnd);
        long inFlight = Math.max(0, Math.min(end, reader.sentEnd) - from);
        return new Holding(reader.client, from, inFlight, holds ? reader.sinceMs : 0);
    }

    private Reader seen(String group, String client, long nowMs) {
        Reader reader = byGroup.get(group);
        if (reader == null || !reader.mayBe(client)) {
            reader = new Reader();
            reader.sinceMs = nowMs;
            byGroup.put(group, reader);
            if (byGroup.size() > maxGroups) {
                byGroup.remove(byGroup.keySet().iterator().next());
            }
        }
        reader.client = client.isEmpty() ? reader.client : client;
        reader.seenMs = nowMs;
        return reader;
    }
}
