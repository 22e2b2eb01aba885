package io.raftmq.broker.partition.format.layout;

import io.raftmq.broker.partition.format.ByteSink;
import io.raftmq.broker.partition.format.ByteSource;
import io.raftmq.broker.partition.format.ClaimCodec;
import io.raftmq.broker.partition.format.DedupeCodec;
import io.raftmq.broker.partition.format.StateKeys;
import io.raftmq.broker.partition.model.keyed.Generation;
import io.raftmq.broker.partition.model.keyed.Generations;
import io.raftmq.broker.partition.model.keyed.KeyHash;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The rows of tables that are stored in {@link Generations}.
 *
 * <pre>
 * key                                    value
 * 35                                     the number of dedupe keys and of claims in all generations
 * 36 table(8)                            the newer and the older generation: id, keys, last write, expiry
 * 37 table(8) generation(8) keyHash(16)  a dedupe key's message, a retry key's send, or a succeeded claim
 * </pre>
 */
public final class GenerationLayout {
    private static final byte TOTALS = 0x35;
    private static final byte TABLE = 0x36;
    private static final byte ROW = 0x37;

    private GenerationLayout() {}

    public static byte[] totals() {
        return new byte[] {TOTALS};
    }

    public static byte[] table(long table) {
        return ByteBuffer.allocate(9).put(TABLE).putLong(table).array();
    }

    public static byte[] tablesEnd() {
        return new byte[] {TABLE + 1};
    }

    /** Sorts before all rows of the generation. */
    public static byte[] start(long table, long generation) {
        return prefix(table, generation, 0).array();
    }

    public static byte[] row(long table, long generation, KeyHash key) {
        return prefix(table, generation, KeyHash.BYTES)
                .putLong(key.high())
                .putLong(key.low())
                .array();
    }

    private static ByteBuffer prefix(long table, long generation, int more) {
        return ByteBuffer.allocate(17 + more).put(ROW).putLong(table).putLong(generation);
    }

    public static boolean isRow(byte[] key) {
        return key[0] == ROW;
    }

    /** When the dedupe key or claim in a row expires; 0 for a retry key. */
    public static long expiryOf(byte[] key, byte[] value) {
        if (StateKeys.longOf(key) == Generations.RETRIES) {
            return 0;
        }
        return StateKeys.longOf(key) == Generations.DEDUPE
                ? DedupeCodec.value(value).forgetAtMs()
                : ClaimCodec.value(value).forgetAtMs();
    }

    public static byte[] value(Generations table) {
        ByteSink to = new ByteSink(48);
        for (Generation each : List.of(table.newer(), table.older())) {
            to.varint(each.id()).varint(each.keys()).varint(each.lastWriteMs()).varint(each.expiresAtMs());
        }
        return to.toArray();
    }

    public static Generations value(byte[] value) {
        ByteSource from = new ByteSource(value);
        Generations table = new Generations(generation(from), generation(from));
        from.end();
        return table;
    }

    private static Generation generation(ByteSource from) {
        return new Generation(from.varint(), from.varint(), from.varint(), from.varint());
    }
}
