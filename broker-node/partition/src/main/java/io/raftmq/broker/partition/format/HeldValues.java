package io.raftmq.broker.partition.format;

import io.raftmq.broker.partition.model.held.Body;
import io.raftmq.broker.partition.model.held.BodyId;
import io.raftmq.broker.partition.model.held.HeldAccess;
import io.raftmq.broker.partition.model.held.HeldRun;
import io.raftmq.broker.partition.model.time.TimerTerms;
import io.raftmq.client.wire.BatchIndex;
import io.raftmq.client.wire.BatchKind;
import io.raftmq.client.wire.BatchTraits;
import io.raftmq.client.wire.MalformedException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The values of what is held, field by field; their keys are in {@code HeldKeys}. */
public final class HeldValues {
    private static final int TIMED = 0;
    private static final int HALF = 1;
    /** Added to the kind if the owner's name follows it. */
    private static final int OWNED = 2;
    /** Added if the timer's terms follow the born time. */
    private static final int HAS_TERMS = 4;

    public static final int MAX_OWNER_BYTES = 255;

    private HeldValues() {}

    public static byte[] run(HeldRun run) {
        boolean owned = !run.owner().equals(HeldAccess.NO_OWNER);
        boolean hasTerms = !run.terms().equals(TimerTerms.implied(run.heldMs(), run.dueMs()));
        ByteSink to = new ByteSink(48)
                .u8((run.kind() == BatchKind.TIMED ? TIMED : HALF) + (owned ? OWNED : 0) + (hasTerms ? HAS_TERMS : 0));
        if (owned) {
            to.text(run.owner());
        }
        to.varint(run.count())
                .varint(run.dueMs())
                .varint(run.body().raftIndex())
                .varint(run.body().position())
                .varint(run.length())
                .varint(run.batchCount())
                .varint(run.firstSlot())
                .varint(run.heldMs())
                .zigzag(run.maxBornMs() - run.heldMs());
        if (hasTerms) {
            to.zigzag(run.terms().delayMs()).varint(run.terms().clockMs());
        }
        to.varint(run.hashes().size());
        for (BatchIndex.Entry found : run.hashes()) {
            to.varint(found.slot()).i64(found.hash());
        }
        if (!run.traits().isNone()) {
            to.raw(ByteBuffer.wrap(run.traits().encode()));
        }
        return to.toArray();
    }

    public static HeldRun run(long first, byte[] value) {
        ByteSource from = new ByteSource(value);
        int kind = from.u8();
        if (kind > HALF + OWNED + HAS_TERMS) {
            throw new UnreadableEntryException("unknown kind of delayed or half message: " + kind);
        }
        String owner = (kind & OWNED) != 0 ? from.text(MAX_OWNER_BYTES) : HeldAccess.NO_OWNER;
        int count = from.varint(1, Integer.MAX_VALUE);
        long dueMs = from.varint();
        BodyId body = new BodyId(from.varint(), from.varint(0, Integer.MAX_VALUE));
        int length = from.varint(0, Integer.MAX_VALUE);
        int batchCount = from.varint(1, Integer.MAX_VALUE);
        int firstSlot = from.varint(0, Integer.MAX_VALUE);
        long heldMs = from.varint();
        long maxBornMs = heldMs + from.zigzag();
        TimerTerms terms = (kind & HAS_TERMS) != 0
                ? new TimerTerms(from.zigzag(), from.varint())
                : TimerTerms.implied(heldMs, dueMs);
        List<BatchIndex.Entry> hashes = hashes(from, count);
        return new HeldRun(
                first,
                count,
                kind % OWNED == TIMED ? BatchKind.TIMED : BatchKind.HALF,
                dueMs,
                body,
                length,
                batchCount,
                firstSlot,
                heldMs,
                maxBornMs,
                traits(from, count),
                hashes,
                owner,
                terms);
    }

    private static List<BatchIndex.Entry> hashes(ByteSource from, int count) {
        int many = from.varint(0, BatchIndex.MAX_HASHES);
        List<BatchIndex.Entry> hashes = new ArrayList<>();
        for (int i = 0; i < many; i++) {
            hashes.add(new BatchIndex.Entry(from.varint(0, count - 1), from.i64()));
        }
        return hashes;
    }

    private static BatchTraits traits(ByteSource from, int count) {
        if (from.left() == 0) {
            return BatchTraits.NONE;
        }
        try {
            return BatchTraits.decode(from.raw(from.left()), count);
        } catch (MalformedException e) {
            throw new UnreadableEntryException("the attributes of delayed or half messages", e);
        }
    }

    public static byte[] due(int count) {
        return new ByteSink(4).varint(count).toArray();
    }

    public static int due(byte[] value) {
        return new ByteSource(value).varint(1, Integer.MAX_VALUE);
    }

    public static byte[] body(Body body) {
        ByteSink to = new ByteSink(24).varint(body.length()).varint(body.pins()).varint(body.lastQueued() + 1);
        if (body.isMoved()) {
            to.varint(body.id().raftIndex()).varint(body.id().position());
        }
        return to.toArray();
    }

    /** The body that lies at a place. */
    public static Body body(long raftIndex, int position, byte[] value) {
        ByteSource from = new ByteSource(value);
        int length = from.varint(0, Integer.MAX_VALUE);
        long pins = from.varint();
        long lastQueued = from.varint() - 1;
        BodyId id = from.left() == 0
                ? new BodyId(raftIndex, position)
                : new BodyId(from.varint(), from.varint(0, Integer.MAX_VALUE));
        from.end();
        return new Body(id, raftIndex, position, length, pins, lastQueued);
    }

    /** A place in the log; a body has no other id than the one where it was first stored. */
    public static byte[] place(long raftIndex, int position) {
        return new ByteSink(16).varint(raftIndex).varint(position).toArray();
    }

    public static BodyId place(byte[] value) {
        ByteSource from = new ByteSource(value);
        return new BodyId(from.varint(), from.varint(0, Integer.MAX_VALUE));
    }
}
