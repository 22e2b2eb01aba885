package io.raftmq.broker.replica.host;

import io.raftmq.meta.model.MetadataImage;
import io.raftmq.store.GroupId;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the partitions that a round of the {@link PartitionHost} checks: those that were marked, and those whose metadata has
 * changed. It takes all after a change of topics or nodes, after a round that failed, and now and then in case a mark was missed.
 * Used by one thread.
 */
final class ChangedPartitions {
    static final Duration FULL_SCAN_EVERY = Duration.ofSeconds(30);

    private final Supplier<Stream<GroupId>> stored;
    private final Set<GroupId> marked = new TreeSet<>();
    private @Nullable MetadataImage checked;
    private long checkedEpoch;
    private long scannedNanos;

    /** @param stored the replicas that have data on this node */
    ChangedPartitions(Supplier<Stream<GroupId>> stored) {
        this.stored = stored;
    }

    /** Includes the partition in the next round. */
    void mark(GroupId id) {
        marked.add(id);
    }

    /** @param epoch of this process's registration */
    @SuppressWarnings("ReferenceEquality") // images share the maps that have not changed
    void round(MetadataImage image, long epoch, long nowNanos, Consumer<Set<GroupId>> check) {
        MetadataImage before = checked;
        Set<GroupId> due = new LinkedHashSet<>();
        if (before == null
                || before.topics() != image.topics()
                || before.nodes() != image.nodes()
                || epoch != checkedEpoch
                || nowNanos - scannedNanos >= FULL_SCAN_EVERY.toNanos()) {
            scannedNanos = nowNanos;
            due.addAll(image.partitions().keySet());
            stored.get().forEach(due::add);
        } else {
            marked.addAll(image.partitions().keysDifferingIn(before.partitions()));
        }
        due.addAll(marked);
        marked.clear();
        checked = null;
        check.accept(due);
        checked = image;
        checkedEpoch = epoch;
    }
}
