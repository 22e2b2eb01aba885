package io.raftmq.broker.replica.disk;

import io.raftmq.broker.replica.host.DiskWatch;
import io.raftmq.broker.replica.runtime.Audience;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.replica.runtime.Partitions;
import io.raftmq.broker.replica.runtime.Retentions;
import io.raftmq.broker.replica.runtime.Trimmable;
import io.raftmq.client.wire.proto.DiskLevel;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.store.GroupId;
import io.raftmq.store.SpareEntries;
import io.raftmq.store.commitlog.LogSpace;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/**
 * Keeps dedupe keys, claims and timers from displacing unconsumed messages. They may fill the disk until such messages are about to be
 * deleted. From then on they share a small budget, and only the largest are refused. Used by one thread.
 *
 * <p>Sizes are estimated from counts. RocksDB's files shrink only with later compactions, which a refusal might prevent.
 */
final class StateBudget {
    /** In a node's status: it limits nothing. */
    static final long NO_LIMIT = 0;

    /** Of the disk. Less than {@link DiskWatch#TIGHT_PERCENT}, so that a flood that begins below that margin ends within it. */
    private static final int BUDGET_PERCENT = 3;

    private final DiskWatch disk;
    private final Partitions partitions;
    private final LogSpace log;

    /** A replica that does not respond is not asked again, which would fill its mailbox. */
    private final Map<GroupId, CompletableFuture<Trimmable>> asked = new HashMap<>();

    private final Map<GroupId, SpareEntries> consumed = new HashMap<>();

    StateBudget(DiskWatch disk, Partitions partitions, LogSpace log) {
        this.disk = disk;
        this.partitions = partitions;
        this.log = log;
    }

    /** The size from which one kind of state of one partition may not grow, or {@link #NO_LIMIT}. */
    long limit(MetadataImage image, long archivedLocalBytes) {
        DiskWatch.Reading reading = disk.reading();
        long percent = disk.capacityBytes() / 100;
        long[] sizes = reading.level() == DiskLevel.DISK_AMPLE ? new long[0] : sizes();
        long share = fairShare(sizes, BUDGET_PERCENT * percent);
        if (share == NO_LIMIT) {
            asked.clear();
            consumed.clear();
            return NO_LIMIT;
        }
        long spare = consumedBytes(image) + archivedLocalBytes;
        return reading.headroom() + reading.reclaimable() + spare > DiskWatch.TIGHT_PERCENT * percent
                ? NO_LIMIT
                : share;
    }

    private long[] sizes() {
        return partitions.all().stream()
                .map(partition -> partition.status().stateSizes())
                .flatMapToLong(each -> LongStream.of(each.dedupeKeys(), each.claims(), each.timers()))
                .filter(bytes -> bytes > 0)
                .toArray();
    }

    /** Max-min fairness: the large ones share equally what the small ones leave. */
    static long fairShare(long[] sizes, long budget) {
        long[] ascending = LongStream.of(sizes).sorted().toArray();
        long left = budget;
        for (int i = 0; i < ascending.length; i++) {
            long share = left / (ascending.length - i);
            if (ascending[i] > share) {
                return Math.max(1, share);
            }
            left -= ascending[i];
        }
        return NO_LIMIT;
    }

    /** What early deletion would take first. A replica that is slow to respond counts with its previous answer. */
    private long consumedBytes(MetadataImage image) {
        Map<Long, Audience> audiences = Audience.byTopic(image);
        Set<GroupId> deletable = new HashSet<>();
        for (PartitionRuntime runtime : partitions.all()) {
            long topic = runtime.id().topicUid();
            Audience audience = audiences.get(topic);
            if (audience != null && Retentions.mayDeleteEarly(image.topic(topic).orElseThrow(), runtime.status())) {
                deletable.add(runtime.id());
                var unused = asked.computeIfAbsent(runtime.id(), id -> runtime.trimmable(audience));
            }
        }
        asked.keySet().retainAll(deletable);
        consumed.keySet().retainAll(deletable);
        EarlyTrims.await(asked.values());
        Map.copyOf(asked).forEach((id, answer) -> {
            if (answer.isDone() && asked.remove(id, answer) && !answer.isCompletedExceptionally()) {
                SpareEntries entries = answer.join().consumed();
                consumed.put(id, new SpareEntries(0, entries.pinnedEnd(), entries.end()));
            }
        });
        return withoutTimers(new HashMap<>(consumed));
    }

    /** A partition's pending timers may lie among its consumed messages, and are not freed with them. */
    private long withoutTimers(Map<GroupId, SpareEntries> entries) {
        Map<GroupId, SpareEntries> mixed = new HashMap<>();
        long timerBytes = 0;
        for (PartitionRuntime runtime : partitions.all()) {
            long bytes = runtime.status().stateSizes().timers();
            SpareEntries spare = bytes > 0 ? entries.remove(runtime.id()) : null;
            if (spare != null) {
                mixed.put(runtime.id(), spare);
                timerBytes += bytes;
            }
        }
        return log.bytesOf(entries) + Math.max(0, log.bytesOf(mixed) - timerBytes);
    }
}
