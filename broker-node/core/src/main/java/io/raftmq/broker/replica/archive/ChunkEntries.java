package io.raftmq.broker.replica.archive;

import io.raftmq.client.wire.BackupEntry;
import io.raftmq.store.commitlog.api.LogRecord;
import java.nio.ByteBuffer;

/** Log entries as the chunks of backups and of the archive hold them. */
public final class ChunkEntries {
    private ChunkEntries() {}

    public static BackupEntry of(LogRecord record) {
        int kind = switch (record.kind()) {
            case DATA -> BackupEntry.DATA;
            case CONFIGURATION -> BackupEntry.CONFIGURATION;
            case NO_OP -> BackupEntry.NO_OP;
        };
        ByteBuffer payload = kind == BackupEntry.DATA ? record.payload() : ByteBuffer.allocate(0);
        return new BackupEntry(record.index(), record.term(), kind, payload);
    }
}
