package io.raftmq.broker.partition;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.format.EntryBuilder;
import io.raftmq.broker.partition.format.EntryReader;
import io.raftmq.broker.partition.format.PartitionRecord.CommitOffset;
import io.raftmq.broker.partition.model.group.ClassicMarks;
import io.raftmq.broker.partition.model.group.ClassicQueue;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.partition.model.group.ResetFollowers;
import io.raftmq.broker.partition.model.group.SendBacks;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Samples for the release fixtures: the note of a classic group's commit, which holds its lock and its {@link ClassicMarks}. */
public final class ClassicNoteSamples {
    private static final SendBacks.Entry RETRY =
            new SendBacks.Entry(26, new SendBacks.Target(-5, 1L << 40, 0, true), 300);
    private static final SendBacks.Entry DEAD_LETTER =
            new SendBacks.Entry(27, new SendBacks.Target(-5, 11, 2, false), 31);

    /** They are not in the note, so this sample is a whole log entry. */
    private static final String POSITIONS = "positions";

    private static final ClassicMarks ALL_MARKS = ClassicMarks.NONE
            .withMovedFrom(90)
            .withSplit(true)
            .withLocks(Map.of(-17L, "10.0.0.1@one", 18L, "10.0.0.2@two;???"))
            .withBroadcaster("10.0.0.3@three")
            .withVerified(Set.of(-2, 255))
            .withSendBacks(SendBacks.NONE.with(RETRY).with(DEAD_LETTER));

    private static final Map<String, ClassicQueue> SAMPLES = Map.of(
            "plain",
            new ClassicQueue(40, 1, false, "", ClassicMarks.NONE),
            "reset",
            new ClassicQueue(40, 1, true, "10.0.0.1@one", ClassicMarks.NONE),
            POSITIONS,
            new ClassicQueue(
                    40,
                    1,
                    false,
                    "10.0.0.1@one",
                    ClassicMarks.NONE
                            .withFirstPulled(7)
                            .withFollowers(new ResetFollowers(1, 90, 1_700_000_000_000L, List.of(255, -2)))
                            .withUnrenewed(Map.of(-3, 25_000L))),
            "marks",
            new ClassicQueue(40, 1, false, "10.0.0.1@one", ALL_MARKS));

    private ClassicNoteSamples() {}

    public static Map<String, byte[]> write() {
        Map<String, byte[]> notes = new TreeMap<>();
        SAMPLES.forEach((name, queue) -> notes.put(
                name,
                name.equals(POSITIONS)
                        ? entry(queue)
                        : queue.stored().metadata().getBytes(UTF_8)));
        return notes;
    }

    private static byte[] entry(ClassicQueue queue) {
        EntryBuilder builder = new EntryBuilder(1, 1_000, 0);
        builder.add(new CommitOffset(4, queue.stored()));
        ByteBuffer entry = builder.build();
        byte[] bytes = new byte[entry.remaining()];
        entry.get(bytes);
        return bytes;
    }

    public static void verify(Map<String, byte[]> stored) {
        stored.forEach((name, note) -> {
            ClassicQueue queue = ClassicQueue.of(
                    name.equals(POSITIONS)
                            ? ((CommitOffset) new EntryReader(ByteBuffer.wrap(note)).next()).committed()
                            : new CommittedOffset(40, 1, 1, new String(note, UTF_8)));
            assertThat(queue).as(name).isEqualTo(SAMPLES.get(name));
            if (name.equals("marks")) {
                // These are parsed only when they are used.
                assertThat(queue.marks().sendBacks().firstOffset(RETRY::equals)).hasValue(RETRY.offset());
                assertThat(queue.marks().sendBacks().firstOffset(DEAD_LETTER::equals))
                        .hasValue(DEAD_LETTER.offset());
            }
        });
    }
}
