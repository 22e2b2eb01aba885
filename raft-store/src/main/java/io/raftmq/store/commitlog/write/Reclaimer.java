package io.raftmq.store.commitlog.write;

import io.raftmq.store.DamagedEntryException;
import io.raftmq.store.commitlog.api.LogFullException;
import io.raftmq.store.commitlog.index.GroupIndex;
import io.raftmq.store.commitlog.index.Groups;
import io.raftmq.store.commitlog.segment.Segment;
import io.raftmq.store.commitlog.segment.SegmentFiles;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives space back by whole segments: deletes those with nothing live, and empties those with little. Used by the writer
 * thread only, a bounded step at a time.
 */
public final class Reclaimer {
    private static final Logger LOG = LoggerFactory.getLogger(Reclaimer.class);
    /** So many groups' indexes are searched in one step: appends wait meanwhile. */
    private static final int GROUPS_A_STEP = 512;

    private final SegmentFiles files;
    private final Groups groups;
    private final LogWriter writer;
    private final Relocation relocation;
    /** Segments that hold an entry which cannot be moved, being damaged. */
    private final Set<Segment> stuck = Collections.newSetFromMap(new WeakHashMap<>());
    /** Groups that were moved since segments were last deleted: their bounds are said again, should a copy get lost. */
    private final Set<GroupIndex> moved = new HashSet<>();
    /** The groups that may still have entries in {@link #emptying}. */
    private final Deque<GroupIndex> owners = new ArrayDeque<>();

    private @Nullable Segment emptying;
    private long freed;

    public Reclaimer(SegmentFiles files, Groups groups, LogWriter writer, Relocation relocation) {
        this.files = files;
        this.groups = groups;
        this.writer = writer;
        this.relocation = relocation;
    }

    /** Bytes of segments deleted since open. */
    long freed() {
        return freed;
    }

    /** Tries again what could not be moved. */
    public void retryStuck() {
        stuck.clear();
    }

    /**
     * Does a bounded piece of work.
     *
     * @param maxLiveShare segments with a live share of at most this are emptied; 0 empties none
     * @return whether there is more to do
     * @throws LogFullException if not even the reserve has room for what must be written first
     */
    boolean step(double maxLiveShare) throws IOException {
        deleteDead();
        Segment victim = maxLiveShare > 0 ? victim(maxLiveShare) : null;
        if (victim == null) {
            emptying = null;
            owners.clear();
            // Only relocations fill the cold segment, so it could otherwise keep its trimmed entries forever.
            Segment cold = maxLiveShare > 0 ? relocation.worthClosing(maxLiveShare) : null;
            if (cold != null) {
                relocation.close(cold, writer.settledPosition());
            }
            return false;
        }
        try {
            moved.addAll(relocation.move(nextOwners(victim), victim, writer.settledPosition()));
        } catch (DamagedEntryException stays) {
            LOG.warn("log: {} cannot be emptied: {}", Segment.name(victim.start()), stays.getMessage());
            stuck.add(victim);
        }
        return true;
    }

    /** Some of the groups that have entries in the segment; a group that has none is not searched again. */
    private List<GroupIndex> nextOwners(Segment victim) {
        if (victim != emptying || owners.isEmpty()) {
            emptying = victim;
            owners.clear();
            owners.addAll(groups.all());
        }
        List<GroupIndex> next = new ArrayList<>();
        for (int searched = 0; searched < GROUPS_A_STEP && !owners.isEmpty(); searched++) {
            GroupIndex index = owners.remove();
            if (!index.extentsIn(victim).isEmpty()) {
                next.add(index);
            }
        }
        for (int i = next.size() - 1; i >= 0; i--) {
            owners.addFirst(next.get(i));
        }
        return next;
    }

    private void deleteDead() throws IOException {
        List<Segment> dead = files.all().stream()
                .filter(segment -> segment.isSettled() && segment.liveEntries() == 0)
                .toList();
        if (dead.isEmpty()) {
            return;
        }
        sayAgain(dead);
        for (Segment segment : dead) {
            freed += segment.allocated();
            files.delete(segment);
        }
    }

    /**
     * A marker outlives what it cuts, and damage the segment it was found in: what is about to go is written anew. Everything is
     * synced then.
     */
    private void sayAgain(Collection<Segment> dead) throws IOException {
        boolean othersRemain = olderRemain(dead);
        List<Segment> cold = files.all().stream()
                .filter(segment -> segment.header().cold() && !dead.contains(segment))
                .toList();
        boolean damageGoes = dead.stream().anyMatch(Segment::tellsOfDamage);
        List<LogRequest> markers = new ArrayList<>();
        for (GroupIndex index : groups.all()) {
            Segment marker = index.marker();
            boolean damaged = index.damage() != null;
            boolean goes = (marker != null && dead.contains(marker)) || (damaged && damageGoes);
            if (goes
                    && !index.present()
                    && !damaged
                    && !othersRemain
                    && cold.stream().noneMatch(index::mayLieIn)) {
                index.dropMarker();
                groups.forgetIfUnused(index.group());
            } else if (goes || (index.present() && moved.contains(index))) {
                markers.add(MarkerRequest.again(index));
            }
        }
        writer.write(markers);
        for (LogRequest marker : markers) {
            if (marker.failed()) {
                throw new LogFullException("not enough free space to reclaim segments: add disk space");
            }
        }
        writer.settledPosition();
        moved.clear();
    }

    /** Whether a segment of the main stream stays that may hold entries older than a tombstone in one of these. */
    private boolean olderRemain(Collection<Segment> dead) {
        long newest = dead.stream().mapToLong(Segment::start).max().orElse(0);
        return files.all().stream()
                .anyMatch(
                        segment -> !dead.contains(segment) && !segment.header().cold() && segment.start() < newest);
    }

    private @Nullable Segment victim(double maxLiveShare) {
        for (Segment segment : files.all()) {
            if (segment.isSettled()
                    && segment.liveEntries() > 0
                    && !stuck.contains(segment)
                    && isWorthEmptying(segment, segment.liveBytes(), maxLiveShare)) {
                return segment;
            }
        }
        return null;
    }

    /**
     * What was moved goes to a segment like the one it would be moved from, with as much around each record: there only what
     * has died since counts, or it would be moved for ever.
     */
    private boolean isWorthEmptying(Segment segment, long live, double maxLiveShare) {
        if (segment.isCorrupt() && writer.left() > 2 * live) {
            return true;
        }
        return segment.header().cold()
                ? segment.liveEntries() < segment.entriesAtEnd() && live <= maxLiveShare * segment.entryBytesAtEnd()
                : live <= maxLiveShare * segment.end();
    }
}
