package io.raftmq.broker.tool.dump;

import io.raftmq.meta.record.UnreadableRecordException;
import io.raftmq.store.GroupId;
import io.raftmq.store.commitlog.OfflineLog;
import io.raftmq.store.commitlog.api.UnsupportedFormatException;
import io.raftmq.store.state.OfflineState;
import io.raftmq.store.state.ScratchTables;
import io.raftmq.store.state.StateException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Dumps the selected partitions of a store, one at a time. */
final class Dump {
    private final Selection selection;
    private final Output output;

    Dump(Selection selection, Output output) {
        this.selection = selection;
        this.output = output;
    }

    void run(Path store, Path temporary) throws IOException {
        try (ScratchTables scratch = new ScratchTables(temporary);
                OfflineState state = OfflineState.open(store.resolve("state"), output::gap)) {
            ScratchTables.Table positions = scratch.newTable();
            try (OfflineLog log = new OfflineLog(store.resolve("log"), positions.reader(), positions)) {
                log.index(group -> group.equals(GroupId.METADATA) || selection.mayInclude(group), output::gap);
                Set<GroupId> partitions = partitions(state, log);
                Map<Long, String> names = topicNames(state, log);
                Set<String> absent = new TreeSet<>(selection.topics());
                Set<Long> absentUids = new TreeSet<>(selection.topicUids());
                Set<Integer> absentNumbers = new TreeSet<>(selection.partitions());
                int dumped = 0;
                for (GroupId id : partitions) {
                    String topic = names.get(id.topicUid());
                    if (selection.includes(id, topic)) {
                        absent.removeIf(name -> name.equals(topic));
                        absentUids.remove(id.topicUid());
                        absentNumbers.remove(id.partition());
                        Lines lines = new Lines(id, topic);
                        try (StoredPartition stored =
                                new StoredPartition(id, state, log, scratch, gap -> output.gap(lines + ": " + gap))) {
                            new PartitionDump(stored, lines, log, selection, output).run();
                        }
                        dumped++;
                    }
                }
                absent.forEach(
                        topic -> output.gap("the directory has no selected partition of a topic named " + topic));
                absentUids.forEach(
                        uid -> output.gap("the directory has no selected partition of a topic with the uid " + uid));
                absentNumbers.forEach(
                        number -> output.gap("the directory has no partition " + number + " of a selected topic"));
                output.flush();
                output.note("partitions: " + dumped + ", lines: " + output.lines() + ", gaps: " + output.gaps());
            }
        }
    }

    private Map<Long, String> topicNames(@Nullable OfflineState state, OfflineLog log) {
        StoredMetadata metadata;
        try {
            metadata = new StoredMetadata(state);
        } catch (StateException | UnreadableRecordException e) {
            output.gap("the metadata's state cannot be read: " + e.getMessage());
            metadata = new StoredMetadata(null);
        }
        try {
            metadata.replay(log, output::gap);
        } catch (UnreadableRecordException e) {
            output.gap(String.valueOf(e.getMessage()));
        }
        return metadata.topicNames();
    }

    private Set<GroupId> partitions(@Nullable OfflineState state, OfflineLog log) {
        Set<GroupId> partitions = new TreeSet<>(log.groups());
        if (state != null) {
            try {
                if (state.hasUnknownFormat()) {
                    throw new UnsupportedFormatException(
                            "a newer version wrote the state: use that version's raftmq dump");
                }
                partitions.addAll(state.groups());
                partitions.removeAll(state.erasing());
            } catch (StateException e) {
                output.gap("the state's list of partitions cannot be read: " + e.getMessage());
            }
        }
        partitions.remove(GroupId.METADATA);
        return partitions;
    }
}
