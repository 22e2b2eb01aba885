package io.raftmq.store.raft;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.google.protobuf.Message;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** JRaft saves a snapshot. Its mark is durable already, so this only reports when JRaft has accepted it. */
final class MarkWriter extends SnapshotWriter {
    private final Consumer<SnapshotMeta> accepted;
    private @Nullable SnapshotMeta mark;

    MarkWriter(Consumer<SnapshotMeta> accepted) {
        this.accepted = accepted;
    }

    @Override
    public boolean init(@Nullable Void nothing) {
        return true;
    }

    @Override
    public void shutdown() {
        // Holds nothing.
    }

    @Override
    public boolean saveMeta(SnapshotMeta meta) {
        mark = meta;
        return true;
    }

    @Override
    public boolean addFile(String fileName, @Nullable Message fileMeta) {
        return false;
    }

    @Override
    public boolean removeFile(String fileName) {
        return false;
    }

    @Override
    public void close(boolean keepDataOnError) {
        SnapshotMeta saved = mark;
        if (isOk() && saved != null) {
            accepted.accept(saved);
        }
    }

    @Override
    public void close() {
        close(false);
    }

    @Override
    public String getPath() {
        return "";
    }

    @Override
    public Set<String> listFiles() {
        return Set.of();
    }

    @Override
    public @Nullable Message getFileMeta(String fileName) {
        return null;
    }
}
