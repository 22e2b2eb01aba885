package io.raftmq.broker.partition.format.layout;

import io.raftmq.broker.partition.format.ByteSink;
import io.raftmq.broker.partition.format.ByteSource;
import io.raftmq.broker.partition.format.LedgerCodec;
import io.raftmq.broker.partition.format.StateKeys;
import io.raftmq.broker.partition.model.ledger.Ledger;
import io.raftmq.store.StateReader;
import io.raftmq.store.StateWriter;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/** Where a group's {@link Ledger} lies in a partition's state: one row with the key {@code 58 group(4)}. */
public final class LedgerLayout {
    private static final byte LEDGER = 0x58;

    private LedgerLayout() {}

    public static void put(StateWriter out, int group, Ledger ledger) {
        Ledger.Stored stored = ledger.stored();
        ByteSink value = new ByteSink(64);
        LedgerCodec.write(stored.settled(), value);
        LedgerCodec.write(stored.marked(), value);
        value.varint(stored.unplaced())
                .varint(stored.staleLetters().belowNumber())
                .varint(stored.staleLetters().fromOffset())
                .varint(stored.deletedForSpaceMs());
        out.put(key(group), value.toArray());
    }

    public static void remove(StateWriter out, int group) {
        out.delete(key(group));
    }

    /** All ledgers, by group number. */
    public static Map<Integer, Ledger> load(StateReader state) {
        Map<Integer, Ledger> ledgers = new HashMap<>();
        state.scan(new byte[] {LEDGER}, new byte[] {LEDGER + 1}, (key, value) -> {
            ByteSource from = new ByteSource(value);
            Ledger.Stored stored = new Ledger.Stored(
                    LedgerCodec.tallies(from),
                    LedgerCodec.tallies(from),
                    from.varint(),
                    new Ledger.StaleLetters(from.varint(), from.varint()),
                    from.varint());
            from.end();
            ledgers.put(StateKeys.groupOf(key), Ledger.of(stored));
            return true;
        });
        return ledgers;
    }

    private static byte[] key(int group) {
        return ByteBuffer.allocate(5).put(LEDGER).putInt(group).array();
    }
}
