package io.raftmq.broker.replica.tier;

import io.raftmq.broker.metrics.TierCounters;
import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.broker.replica.runtime.Partitions;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import io.raftmq.store.GroupId;
import io.raftmq.store.ScrubFinding;
import io.raftmq.store.ScrubStep;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The scrub's check of the archived objects of the partitions that are led here. */
public final class ArchiveScrub implements ScrubStep, AutoCloseable {
    private static final int MAX_SUSPECTS = 1_000;

    private final TierStore tier;
    private final Partitions partitions;
    private final Supplier<MetadataImage> image;
    private final TierCounters counters;

    /** Damaged objects are read in every pass, so that a different sample does not look like a repair. */
    private final Set<String> suspects = new HashSet<>();

    private @Nullable Thread running;
    private volatile boolean closed;

    public ArchiveScrub(TierStore tier, Partitions partitions, Supplier<MetadataImage> image, TierCounters counters) {
        this.tier = tier;
        this.partitions = partitions;
        this.image = image;
        this.counters = counters;
    }

    @Override
    public void run(LongConsumer pace, Consumer<ScrubFinding> found) {
        runOn(Thread.currentThread());
        try {
            for (Leadership leader : Leadership.ofTiered(partitions, image.get())) {
                requireOpen();
                check(leader, pace, found);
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

    private void check(Leadership leader, LongConsumer pace, Consumer<ScrubFinding> found)
            throws IOException, InterruptedException {
        GroupId id = leader.id();
        String name = image.get().topic(id.topicUid()).map(Topic::name).orElse("(deleted)") + "/" + id.partition();
        Set<String> earlier = Stream.concat(suspects.stream(), counters.damaged.recent().stream())
                .filter(key -> key.startsWith(TierStore.prefix(id)))
                .collect(Collectors.toSet());
        Set<String> damaged = new HashSet<>();
        BiConsumer<String, String> report = (key, problem) -> {
            if (!image.get().wasDeleted(id.topicUid())) {
                damaged.add(key);
                counters.damagedObjects.increment();
                counters.damaged.add(key, 0, Long.MAX_VALUE);
                found.accept(new ScrubFinding(
                        "object " + key + " of " + name + " in " + tier + " " + problem
                                + "; copy it back from a backup or an earlier version of the object",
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
