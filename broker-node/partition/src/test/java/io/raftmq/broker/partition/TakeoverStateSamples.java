package io.raftmq.broker.partition;

import static io.raftmq.broker.partition.TestPartition.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.decide.common.Now;
import io.raftmq.broker.partition.model.PartitionLimits;
import io.raftmq.broker.partition.model.Retention;
import io.raftmq.broker.partition.model.deadletter.DeadLetter;
import io.raftmq.client.wire.proto.AdoptRequest;
import io.raftmq.client.wire.proto.ClassicAction;
import io.raftmq.client.wire.proto.ClassicQueueRequest;
import java.util.Map;

/**
 * As {@link PartitionStateSamples}, for a shared group that classic consumers took over. The notes of its two dead letters are part
 * of the format: {@code Transfers} compares them to decide whether a letter is mirrored, retried or left alone.
 */
public final class TakeoverStateSamples {
    /** A group and its dead letters. */
    private static final String KINDS = "04 28 29";

    private TakeoverStateSamples() {}

    public static Map<String, byte[]> write() {
        TestPartition p = new TestPartition();
        p.produce(1);
        p.receive(1);
        p.now += 10;
        p.committed(p.leader.decideTrim(new Retention(1, -1, 0), p.now));
        p.produce(1);
        ClassicQueueRequest commit = ClassicQueueRequest.newBuilder()
                .setGroup(GROUP)
                .setAction(ClassicAction.CLASSIC_OVERWRITE)
                .setOffset(2)
                .build();
        p.committed(p.leader.classic().decide(commit, 0, new Now(p.now, 0)));
        AdoptRequest sentBack = AdoptRequest.newBuilder()
                .setGroup(GROUP)
                .setOffset(1)
                .setAttempts(2)
                .setDead(true)
                .setIdLow(1)
                .build();
        p.committed(p.leader.adoption().adopt(sentBack, false, 0, p.now));
        return PartitionStateSamples.samples(p);
    }

    public static void verify(Map<String, byte[]> stored) {
        PartitionMachine machine = new PartitionMachine(PartitionLimits.DEFAULT);
        machine.load(PartitionStateSamples.replayed(stored, KINDS));
        assertThat(machine.deadLetters().scan(GROUP, 0, 10))
                .extracting(DeadLetter::note)
                .containsExactly(DeadLetter.NOTE_UNREACHABLE, DeadLetter.NOTE_ADOPTED);
    }
}
