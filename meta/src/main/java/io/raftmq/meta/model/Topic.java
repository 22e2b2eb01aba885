package io.raftmq.meta.model;

import com.google.protobuf.ByteString;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.store.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A topic.
 *
 * @param uid its unique id, from 1, never used again
 * @param name its name, unique while it exists
 * @param partitions how many partitions it has; their numbers are 0 to {@code partitions - 1}
 * @param config its settings
 * @param creation made up by who created it, so that its retry is known; may be empty
 * @param firstPartitions how many partitions it was created with: what must find its partition again when the topic has
 *     grown is spread over these
 * @param restoring whether its replicas are being written from a backup; they do not start meanwhile
 * @param wasTiered whether it has or ever had a local retention, so that the object store may hold its messages
 * @param formerOrigins for a retry or dead-letter topic, the topics that it may hold copies of although its group no longer lists them
 */
public record Topic(
        long uid,
        String name,
        int partitions,
        TopicConfig config,
        ByteString creation,
        int firstPartitions,
        boolean restoring,
        List<PartitionRestore> partitionRestores,
        boolean wasTiered,
        List<String> formerOrigins) {
    public Topic {
        wasTiered |= config.localRetention().isOn();
        formerOrigins = List.copyOf(formerOrigins);
    }

    public Topic(long uid, String name, int partitions, TopicConfig config, ByteString creation, int firstPartitions) {
        this(uid, name, partitions, config, creation, firstPartitions, false, List.of(), false, List.of());
    }

    /** Whether a restore keeps this partition's replicas from starting. */
    public boolean isRestoring(int partition) {
        return restoring
                || (!partitionRestores.isEmpty() && restoreOf(partition).isPresent());
    }

    /** Whether the nodes hold no more of this partition than a restore has written so far. */
    public boolean isOnlyInBackup(int partition) {
        return restoring
                || restoreOf(partition).filter(restore -> restore.term() > 0).isPresent();
    }

    public Optional<PartitionRestore> restoreOf(int partition) {
        return partitionRestores.stream()
                .filter(each -> each.partition() == partition)
                .findFirst();
    }

    public Topic with(PartitionRestore restore, boolean ended) {
        List<PartitionRestore> all = new ArrayList<>(partitionRestores);
        all.removeIf(each -> each.partition() == restore.partition());
        if (!ended) {
            all.add(restore);
        }
        return changed(copy -> copy.partitionRestores = List.copyOf(all));
    }

    public Topic restored() {
        return changed(copy -> {
            copy.restoring = false;
            copy.partitionRestores = List.of();
        });
    }

    /** The Raft group of one of its partitions. */
    public GroupId group(int partition) {
        return new GroupId(uid, partition);
    }

    public Topic withPartitions(int value) {
        return changed(copy -> copy.partitions = value);
    }

    public Topic withConfig(TopicConfig value) {
        return changed(copy -> copy.config = value);
    }

    public Topic withFormerOrigins(List<String> value) {
        return changed(copy -> copy.formerOrigins = value);
    }

    /** Whether this is a classic group's retry or dead-letter topic. */
    public boolean holdsFailedMessages() {
        return SystemTopic.holdsCopies(name);
    }

    public BacklogLimit backlogLimit() {
        return config.attributes().backlogLimit();
    }

    /** How many partitions classic consumers are told of. */
    public int readQueues() {
        return listed(config.attributes().readQueues());
    }

    /** How many partitions RocketMQ's producers choose from. */
    public int writeQueues() {
        return listed(config.attributes().writeQueues());
    }

    private int listed(int queues) {
        return queues == 0 ? partitions : Math.min(queues, partitions);
    }

    private Topic changed(Consumer<Builder> change) {
        Builder copy = new Builder();
        change.accept(copy);
        return copy.build();
    }

    /** Starts with the values of this record. */
    private final class Builder {
        long uid = uid();
        String name = name();
        int partitions = partitions();
        TopicConfig config = config();
        ByteString creation = creation();
        int firstPartitions = firstPartitions();
        boolean restoring = restoring();
        List<PartitionRestore> partitionRestores = partitionRestores();
        boolean wasTiered = wasTiered();
        List<String> formerOrigins = formerOrigins();

        Topic build() {
            return new Topic(
                    uid,
                    name,
                    partitions,
                    config,
                    creation,
                    firstPartitions,
                    restoring,
                    partitionRestores,
                    wasTiered,
                    formerOrigins);
        }
    }
}
