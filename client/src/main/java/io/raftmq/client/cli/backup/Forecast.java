package io.raftmq.client.cli.backup;

import com.google.protobuf.ByteString;
import io.raftmq.client.admin.BackupCalls;
import io.raftmq.client.wire.proto.BackupItem;
import io.raftmq.client.wire.proto.BackupManifest;
import io.raftmq.client.wire.proto.BackupPartition;
import io.raftmq.client.wire.proto.RestoreSurvey;
import io.raftmq.client.wire.proto.RestoreSurveyRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Counts what a restore brings back and what of it expires. It splits the saved states into rows, which only a node can interpret. */
final class Forecast {
    /** A larger row would not fit a request. None is needed for an exact count. */
    private static final int MAX_VALUE_BYTES = 512 << 10;

    // Of a snapshot stream; see disk-formats.md.
    private static final int BLOCK_HEADER = 8;
    private static final byte ROWS = 2;

    private final BackupCalls cluster;
    private final Backups backups;
    private final BackupManifest manifest;
    private final boolean pausesDeadlines;
    private final List<BackupItem> groupSettings;
    private final Set<String> groups = new TreeSet<>();
    private RestoreSurvey sum = RestoreSurvey.getDefaultInstance();
    private boolean known = true;

    Forecast(BackupCalls cluster, Backups backups, BackupManifest manifest, boolean pausesDeadlines, boolean whole) {
        this.groupSettings = manifest.getItemsList().stream()
                .filter(item -> whole && !pausesDeadlines && item.getKind().equals("group-settings"))
                .toList();
        this.cluster = cluster;
        this.backups = backups;
        this.manifest = manifest;
        this.pausesDeadlines = pausesDeadlines;
    }

    /** Null if a node could not count. */
    @Nullable
    RestoreSurvey sum() {
        return known ? sum : null;
    }

    /** The groups that have progress in the topics added so far. */
    Set<String> groups() {
        return groups;
    }

    void add(RestorePlan.Target topic) throws IOException {
        for (BackupPartition partition : topic.partitions()) {
            RestoreSurveyRequest.Builder request = RestoreSurveyRequest.newBuilder()
                    .setTimeMs(partition.getTimeMs())
                    .setRetentionMs(topic.create().getSettings().getRetentionMs())
                    .setPausesDeadlines(pausesDeadlines)
                    .addAllGroupSettings(groupSettings);
            sum = sum.toBuilder().clearDone().build();
            ByteBuffer stream = ByteBuffer.allocate(0);
            for (int i = 0; i < partition.getStateCount() && wantsMore(); i++) {
                ByteBuffer piece = backups.read(manifest, partition, partition.getState(i));
                stream = ByteBuffer.allocate(stream.remaining() + piece.remaining())
                        .put(stream)
                        .put(piece)
                        .flip();
                blocks(stream, request);
            }
        }
    }

    private boolean wantsMore() {
        return known && !sum.getDone();
    }

    /** Leaves a partial block in the buffer. */
    private void blocks(ByteBuffer stream, RestoreSurveyRequest.Builder request) {
        while (wantsMore()
                && stream.remaining() > BLOCK_HEADER
                && stream.remaining() - BLOCK_HEADER >= stream.getInt(stream.position())) {
            ByteBuffer block = stream.slice(stream.position() + BLOCK_HEADER, stream.getInt(stream.position()));
            stream.position(stream.position() + BLOCK_HEADER + block.remaining());
            if (block.get() == ROWS) {
                count(block, request.clone());
            }
        }
    }

    private void count(ByteBuffer rows, RestoreSurveyRequest.Builder request) {
        while (rows.hasRemaining()) {
            int keyBytes = rows.getInt();
            int valueBytes = rows.getInt();
            ByteString key = ByteString.copyFrom(rows, keyBytes);
            ByteString value = ByteString.copyFrom(rows, valueBytes);
            if (valueBytes <= MAX_VALUE_BYTES) {
                request.addKeys(key).addValues(value);
            }
        }
        cluster.survey(request.setBefore(sum).build())
                .ifPresentOrElse(
                        counted -> {
                            groups.addAll(counted.getGroupsList());
                            sum = counted.toBuilder().clearGroups().build();
                        },
                        () -> known = false);
    }
}
