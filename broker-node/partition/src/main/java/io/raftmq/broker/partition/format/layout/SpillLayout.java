package io.raftmq.broker.partition.format.layout;

import io.raftmq.broker.partition.format.ByteSink;
import io.raftmq.broker.partition.format.ByteSource;
import io.raftmq.broker.partition.format.DeadLetterCodec;
import io.raftmq.broker.partition.format.RecordCodec;
import io.raftmq.broker.partition.format.StateKeys;
import io.raftmq.broker.partition.format.StateValues;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.Kept;
import io.raftmq.broker.partition.model.group.Run;
import io.raftmq.broker.partition.model.group.SpillCounts;
import io.raftmq.broker.partition.model.group.SpillId;
import io.raftmq.broker.partition.model.group.Tail;
import io.raftmq.store.StateReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/**
 * Where spilled retries and tails lie in a partition's state. Only the counts are loaded.
 *
 * <pre>
 * 50 group(4)                                          the current generation and its {@link SpillCounts}
 * 51 group(4) generation(4) firstOffset(8)             a run
 * 52 group(4) generation(4) deadline(8) firstOffset(8) the same run again, unless it is parked
 * 53 group(4) generation(4) lane(8)                    the first offsets of a lane's runs
 * 54 group(4) generation(4) firstOffset(8)             where messages lie that retention has passed ({@link Kept})
 * 55 group(4) generation(4)                            a discarded generation: the offset from which its places remain
 * 56 group(4) generation(4) lane(8)                    a lane's {@link Tail}
 * 57 group(4) generation(4) lane(8) firstOffset(8)     a run again, if it is in that tail
 * </pre>
 */
public enum SpillLayout {
    RUN(0x51),
    DUE(0x52),
    LANE(0x53),
    PLACE(0x54),
    DISCARDED(0x55),
    TAIL(0x56),
    TAIL_RUN(0x57);

    private static final byte COUNTS = 0x50;
    private static final int ID_END = 9;

    private final byte kind;

    SpillLayout(int kind) {
        this.kind = (byte) kind;
    }

    /** The key of these numbers. Without any, it sorts before all rows of the generation. */
    public byte[] key(SpillId id, long... numbers) {
        ByteBuffer key = ByteBuffer.allocate(ID_END + Long.BYTES * numbers.length)
                .put(kind)
                .putInt(id.group())
                .putInt(id.generation());
        for (long number : numbers) {
            key.putLong(number);
        }
        return key.array();
    }

    /** The first key behind all rows of the generation. */
    public byte[] end(SpillId id) {
        return key(new SpillId(id.group(), id.generation() + 1));
    }

    /** The first key behind all rows of all groups. */
    public byte[] end() {
        return new byte[] {(byte) (kind + 1)};
    }

    public static SpillId idOf(byte[] key) {
        return new SpillId(StateKeys.groupOf(key), ByteBuffer.wrap(key).getInt(5));
    }

    public static long laneOf(byte[] key) {
        return ByteBuffer.wrap(key).getLong(ID_END);
    }

    /** The first offset in the key of a run or a place. */
    public static long firstOf(byte[] key) {
        return ByteBuffer.wrap(key).getLong(key.length - Long.BYTES);
    }

    public static Run run(byte[] key, byte[] value) {
        return StateValues.run(firstOf(key), value);
    }

    public static byte[] place(Kept place) {
        return DeadLetterCodec.value(place);
    }

    public static Kept place(byte[] key, byte[] value) {
        return DeadLetterCodec.kept(firstOf(key), value);
    }

    public static byte[] offsets(List<Long> offsets) {
        ByteSink to = new ByteSink(16);
        offsets.forEach(to::varint);
        return to.toArray();
    }

    public static List<Long> offsets(byte[] value) {
        ByteSource from = new ByteSource(value);
        List<Long> offsets = new ArrayList<>();
        while (from.left() > 0) {
            offsets.add(from.varint());
        }
        return offsets;
    }

    public static byte[] tail(Tail tail) {
        return new ByteSink(16)
                .varint(tail.first())
                .varint(tail.keptEnd())
                .varint(tail.kept())
                .toArray();
    }

    public static Tail tail(byte[] value) {
        ByteSource from = new ByteSource(value);
        Tail tail = new Tail(from.varint(), from.varint(), from.varint());
        from.end();
        return tail;
    }

    public static byte[] countsKey(int group) {
        return ByteBuffer.allocate(5).put(COUNTS).putInt(group).array();
    }

    public static byte[] counts(int generation, SpillCounts counts) {
        ByteSink to = new ByteSink(32)
                .varint(generation)
                .varint(counts.runs())
                .varint(counts.messages())
                .varint(counts.lanes())
                .varint(counts.parked())
                .varint(counts.places())
                .varint(counts.placesEnd());
        if (counts.tails() > 0) {
            to.varint(counts.tails()).varint(counts.keptExcess());
        }
        return to.toArray();
    }

    /** Gives each group its counts. */
    public static void load(StateReader from, IntFunction<ConsumerGroup> owner) {
        from.scan(new byte[] {COUNTS}, new byte[] {COUNTS + 1}, (key, value) -> {
            ByteSource in = new ByteSource(value);
            int generation = RecordCodec.number(in);
            SpillCounts counts = new SpillCounts(
                    in.varint(),
                    in.varint(),
                    in.varint(),
                    in.varint(),
                    in.varint(),
                    in.varint(),
                    in.left() > 0 ? in.varint() : 0,
                    in.left() > 0 ? in.varint() : 0);
            in.end();
            owner.apply(StateKeys.groupOf(key)).spilled().restore(generation, counts);
            return true;
        });
    }
}
