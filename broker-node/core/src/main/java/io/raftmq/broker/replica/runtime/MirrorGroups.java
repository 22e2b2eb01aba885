package io.raftmq.broker.replica.runtime;

import io.raftmq.broker.partition.PartitionMachine;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.meta.model.MetadataImage;
import java.util.Comparator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The pull groups in whose offsets a migration keeps its state. They consume nothing. */
public final class MirrorGroups {
    public static final String PREFIX = "raftmq-migrate-";

    /** Has a note with its offset while groups of the source have yet to move. */
    public static final String UNMOVED = PREFIX + "unmoved";

    private MirrorGroups() {}

    /** A group that consumers have joined is an application's, whatever its name. */
    public static boolean includes(MetadataImage image, String group) {
        return group.startsWith(PREFIX) && image.group(group).isEmpty();
    }

    static boolean hasUnmovedGroups(PartitionMachine machine) {
        CommittedOffset marker = machine.groups().committed(UNMOVED);
        return marker != null && !marker.metadata().isEmpty();
    }

    /** The group of the checkpoints is named after the cluster's id, which a recovery or a restore changes. */
    public static @Nullable CommittedOffset newestCheckpoint(PartitionMachine machine) {
        return machine.groups().names(PREFIX).stream()
                .filter(name -> !name.equals(UNMOVED))
                .map(machine.groups()::committed)
                .filter(Objects::nonNull)
                .max(Comparator.comparingLong(CommittedOffset::offset))
                .orElse(null);
    }
}
