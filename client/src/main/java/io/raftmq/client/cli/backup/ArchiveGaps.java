package io.raftmq.client.cli.backup;

import io.raftmq.client.wire.proto.BackupChunk;
import io.raftmq.client.wire.proto.BackupPartitionResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The archived entries that a partition's copy lacks. Entries that are also in its log are not missed. */
final class ArchiveGaps {
    private static final int MAX_NAMED = 5;

    /** @param reason why its first chunk is unreadable */
    private record Run(BackupChunk.Builder entries, String reason) {}

    private final BackupPartitionResponse snapshot;
    private final List<Run> runs = new ArrayList<>();

    ArchiveGaps(BackupPartitionResponse snapshot) {
        this.snapshot = snapshot;
    }

    /** To be called in the order of the chunks. */
    void add(BackupChunk chunk, String reason) {
        long first = Math.max(chunk.getFirstIndex(), snapshot.getNeededFrom());
        long last = snapshot.hasNeededFrom()
                ? Math.min(chunk.getLastIndex(), snapshot.getLocalFrom() - 1)
                : chunk.getLastIndex();
        if (first > last) {
            return;
        }
        if (runs.isEmpty() || runs.get(runs.size() - 1).entries().getLastIndex() != first - 1) {
            runs.add(new Run(BackupChunk.newBuilder().setFirstIndex(first), reason));
        }
        runs.get(runs.size() - 1).entries().setLastIndex(last);
    }

    /** Empty if there is no gap. */
    String describe(Function<BackupChunk, String> contents) {
        return runs.stream()
                .limit(MAX_NAMED)
                .map(run -> contents.apply(run.entries().build()) + ": " + run.reason())
                .collect(Collectors.joining("; ", "", runs.size() > MAX_NAMED ? "; raftmq node scrub names more" : ""));
    }
}
