package io.raftmq.broker.replica.tier;

import io.raftmq.broker.metrics.TierCounters;
import io.raftmq.broker.partition.model.tier.Chunk;
import io.raftmq.broker.partition.model.tier.EntryRange;
import io.raftmq.broker.replica.archive.ArchivedChunk;
import io.raftmq.broker.replica.archive.ChunkEntries;
import io.raftmq.broker.replica.archive.DamagedChunk;
import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.broker.replica.runtime.Partitions;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.store.DamagedEntryException;
import io.raftmq.store.EntryGoneException;
import io.raftmq.store.GroupId;
import io.raftmq.store.RaftGroup;
import io.raftmq.store.ScrubFinding;
import io.raftmq.store.ScrubStep;
import io.raftmq.store.raft.RaftStore;
import io.raftmq.store.raft.ReplicaExport;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The scrub's check of the archived objects of the partitions that are led here. */
public final class ArchiveScrub implements ScrubStep, AutoCloseable {
    private static final int MAX_SUSPECTS = 1_000;
    private static final int MAX_NAMED_RANGES = 10;

    private final TierStore tier;
    private final RaftStore log;
    private final Partitions partitions;
    private final Supplier<MetadataImage> image;
    private final TierCounters counters;

    /** Damaged objects are read in every pass, so that a different sample does not look like a repair. */
    private final Set<String> suspects = new HashSet<>();

    private @Nullable Thread running;
    private volatile boolean closed;

    public ArchiveScrub(
            TierStore tier,
            RaftStore log,
            Partitions partitions,
            Supplier<MetadataImage> image,
            TierCounters counters) {
        this.tier = tier;
        this.log = log;
        this.partitions = partitions;
        this.image = image;
        this.counters = counters;
    }

    @Override
    public void run(LongConsumer pace, Consumer<ScrubFinding> found) {
        run(false, pace, found);
    }

    @Override
    public void run(boolean acceptLoss, LongConsumer pace, Consumer<ScrubFinding> found) {
        runOn(Thread.currentThread());
        try {
            for (Leadership leader : Leadership.ofTiered(partitions, image.get())) {
                requireOpen();
                check(leader, acceptLoss, pace, found);
            }
        } catch (IOException e) {
            requireOpen();
            found.accept(new ScrubFinding("the archived objects were not all checked: " + e.getMessage(), false));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            runOn(null);
        }
        requireOpen();
    }

    private void check(Leadership leader, boolean acceptLoss, LongConsumer pace, Consumer<ScrubFinding> found)
            throws IOException, InterruptedException {
        GroupId id = leader.id();
        String name = tier.nameOf(id);
        Set<String> earlier = Stream.concat(suspects.stream(), counters.damaged.recent().stream())
                .filter(key -> key.startsWith(TierStore.prefix(id)))
                .collect(Collectors.toSet());
        Set<String> damaged = new HashSet<>();
        ObjectCheck.Damage report = (chunk, problem, content) -> {
            if (image.get().wasDeleted(id.topicUid())) {
                return;
            }
            String key = TierStore.key(id, chunk);
            String contents = describe(leader, List.of(chunk.entries()));
            String finding = "object " + key + " (" + contents + ") in " + tier + " " + problem;
            damaged.add(key);
            counters.damagedObjects.increment();
            counters.damaged.add(key, 0, Long.MAX_VALUE);
            counters.damaged.describe(key, contents);
            if (content == null) {
                found.accept(new ScrubFinding(finding + "; check its storage class and permissions", false));
            } else if (acceptLoss && image.get().featureLevel() >= FeatureLevel.LOST_OBJECTS) {
                found.accept(replace(leader, chunk, content, finding));
                damaged.remove(key);
                counters.damaged.forget(key::equals);
            } else {
                found.accept(new ScrubFinding(
                        finding + "; copy it back from a backup or an earlier version of the object, or give it up with"
                                + " --accept-loss, which needs feature level " + FeatureLevel.LOST_OBJECTS,
                        false));
            }
        };
        try {
            new ObjectCheck(leader, tier.objects(), pace, report).run(earlier, ThreadLocalRandom.current());
            suspects.removeAll(earlier);
            earlier.stream()
                    .filter(key -> !damaged.contains(key))
                    .forEach(key -> counters.damaged.readIntact(key, 0, Long.MAX_VALUE));
        } catch (ArchiveLeader.Unavailable e) {
            if (!image.get().wasDeleted(id.topicUid())) {
                found.accept(new ScrubFinding(
                        "the archived objects of " + name + " were not all checked: " + e.getMessage(), false));
            }
        } finally {
            damaged.stream().limit(MAX_SUSPECTS - suspects.size()).forEach(suspects::add);
        }
    }

    /** Stores what the object and the local log still have, and gives up the rest. */
    private ScrubFinding replace(Leadership leader, Chunk chunk, byte[] content, String finding)
            throws IOException, ArchiveLeader.Unavailable, InterruptedException {
        DamagedChunk.Rebuilt rebuilt = rebuild(new ArchivedChunk(leader.id(), chunk), content);
        tier.objects()
                .put(
                        TierStore.key(leader.id(), rebuilt.chunk()),
                        rebuilt.content().array(),
                        rebuilt.content().limit());
        if (rebuilt.chunk().equals(chunk)) {
            return new ScrubFinding(finding + "; it was written again, and nothing is lost", true);
        }
        String lost = describe(leader, rebuilt.lost());
        leader.commit((decider, nowMs) -> decider.decideReplace(chunk, rebuilt.chunk(), rebuilt.lost(), nowMs));
        return new ScrubFinding(finding + "; lost: " + lost, true, true);
    }

    /** Holds the lock, because an interrupt from {@link #close} would close the log's file for everyone. */
    private synchronized DamagedChunk.Rebuilt rebuild(ArchivedChunk of, byte[] content)
            throws IOException, ArchiveLeader.Unavailable {
        requireOpen();
        try (ReplicaExport local = log.export(of.group())
                .orElseThrow(() -> new ArchiveLeader.Unavailable("its replica has stopped", null))) {
            long localFrom = log.group(of.group()).map(RaftGroup::firstIndex).orElse(0L);
            return new DamagedChunk(of, content)
                    .rebuild(index -> index < localFrom ? null : ChunkEntries.of(local.read(index)));
        } catch (EntryGoneException | DamagedEntryException e) {
            throw new ArchiveLeader.Unavailable("its log cannot be read: " + e.getMessage(), e);
        }
    }

    private String describe(Leadership leader, List<EntryRange> ranges)
            throws ArchiveLeader.Unavailable, InterruptedException {
        String name = tier.nameOf(leader.id());
        return leader.read((archive, nowMs) -> ranges.stream()
                .limit(MAX_NAMED_RANGES)
                .map(range -> archive.contents(range).describe(name))
                .distinct()
                .collect(Collectors.joining("; ", "", ranges.size() > MAX_NAMED_RANGES ? "; and more" : "")));
    }

    private void requireOpen() {
        if (closed) {
            throw new CancellationException();
        }
    }

    private synchronized void runOn(@Nullable Thread thread) {
        running = thread;
    }

    /** A store that hangs must not delay the node's shutdown. */
    @Override
    public synchronized void close() {
        closed = true;
        if (running != null) {
            running.interrupt();
        }
    }
}
