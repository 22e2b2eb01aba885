package io.raftmq.broker.partition;

import io.raftmq.broker.partition.format.EntryReader;
import io.raftmq.broker.partition.format.TierRecord;
import io.raftmq.broker.partition.model.tier.Chunk;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Finds uploaded chunks in Raft entries that cannot be replayed. A chunk holds only committed entries, even if its record is void. */
public final class LoggedChunks {
    private LoggedChunks() {}

    public static List<Chunk> in(ByteBuffer payload) {
        List<Chunk> chunks = new ArrayList<>();
        EntryReader entry = new EntryReader(payload);
        while (entry.hasNext()) {
            if (entry.next() instanceof TierRecord.Archived archived) {
                chunks.add(archived.chunk());
            }
        }
        return chunks;
    }
}
