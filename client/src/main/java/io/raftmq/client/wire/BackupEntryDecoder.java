package io.raftmq.client.wire;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Reassembles {@link BackupEntry log entries} from pieces that may end anywhere. Holds at most one entry and one piece. */
public final class BackupEntryDecoder {
    private ByteBuffer rest = ByteBuffer.allocate(0);

    /**
     * Returns the entries that this piece completes.
     *
     * @throws MalformedException if an entry is corrupt
     */
    public List<BackupEntry> add(ByteBuffer piece) {
        rest = ByteBuffer.allocate(rest.remaining() + piece.remaining())
                .put(rest)
                .put(piece)
                .flip();
        List<BackupEntry> entries = new ArrayList<>();
        for (BackupEntry entry = BackupEntry.read(rest); entry != null; entry = BackupEntry.read(rest)) {
            entries.add(entry);
        }
        return entries;
    }

    /** The bytes received of the next entry. */
    public int partialBytes() {
        return rest.remaining();
    }
}
