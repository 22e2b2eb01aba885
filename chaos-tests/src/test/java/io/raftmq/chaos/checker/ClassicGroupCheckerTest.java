package io.raftmq.chaos.checker;

import static io.raftmq.chaos.history.ClassicEvent.Group.CONCURRENT;
import static io.raftmq.chaos.history.ClassicEvent.Group.ORDERLY;
import static io.raftmq.chaos.history.ClassicEvent.NO_KEY;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.chaos.checker.Anomaly.Kind;
import io.raftmq.chaos.history.ClassicEvent.Group;
import io.raftmq.chaos.history.ClassicEvent.OffsetSampled;
import io.raftmq.chaos.history.ClassicEvent.Processed;
import io.raftmq.chaos.history.ClassicEvent.Processing;
import io.raftmq.chaos.history.History;
import io.raftmq.chaos.history.Stamp;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ClassicGroupCheckerTest {
    private final AtomicLong clock = new AtomicLong();
    private final History history = new History(100, clock::incrementAndGet);
    private long sequence;

    @Test
    void eachGroupMustConsumeAnAcknowledgedMessage() {
        Stamp stamp = acknowledged();
        invoked();
        assertThat(found()).isEqualTo(Map.of(Kind.LOST, 2L));

        consume(ORDERLY, NO_KEY, stamp);
        begin(CONCURRENT, "a", stamp, 0, NO_KEY);
        end(CONCURRENT, "a", stamp, 0, false);
        assertThat(found()).isEqualTo(Map.of(Kind.LOST, 1L));

        consume(CONCURRENT, NO_KEY, stamp);
        assertThat(found()).isEmpty();
    }

    @Test
    void rolledBackAndUnsentMessagesMustNotArrive() {
        Stamp stamp = invoked();
        consume(CONCURRENT, NO_KEY, stamp, new Stamp(9, 9));
        history.sendRefused(stamp, "rolled back");
        assertThat(found()).isEqualTo(Map.of(Kind.ABORTED_READ, 1L, Kind.UNEXPECTED, 1L));
    }

    @Test
    void theFirstOrderlyDeliveriesOfAKeyMustBeInOrder() {
        Stamp first = acknowledged();
        Stamp second = acknowledged();
        Stamp third = acknowledged();
        consume(CONCURRENT, 1, first, second, third);
        consume(ORDERLY, 1, third, first, second);
        assertThat(found()).isEqualTo(Map.of(Kind.MISORDERED, 2L));
    }

    @Test
    void repeatsUnknownSendsOtherKeysAndConcurrentListenersHaveNoOrder() {
        Stamp unknown = invoked();
        Stamp plain = acknowledged();
        Stamp laterPlain = acknowledged();
        Stamp otherKey = acknowledged();
        Stamp first = acknowledged();
        Stamp second = acknowledged();
        consume(CONCURRENT, 1, second, first, otherKey, laterPlain, plain);
        consume(ORDERLY, 1, first, second, first, unknown);
        consume(ORDERLY, 2, otherKey);
        consume(ORDERLY, NO_KEY, laterPlain, plain);
        assertThat(found()).isEmpty();
    }

    @Test
    void twoOrderlyMembersMustNotProcessOneQueueAtOnce() {
        Stamp stamp = invoked();
        begin(CONCURRENT, "a", stamp, 0, NO_KEY);
        begin(CONCURRENT, "b", stamp, 0, NO_KEY);
        begin(ORDERLY, "a", stamp, 0, NO_KEY);
        begin(ORDERLY, "b", invoked(), 1, NO_KEY);
        end(ORDERLY, "a", stamp, 0, true);
        begin(ORDERLY, "b", stamp, 0, NO_KEY);
        assertThat(found()).isEmpty();

        begin(ORDERLY, "a", stamp, 0, NO_KEY);
        assertThat(found()).isEqualTo(Map.of(Kind.TWO_HOLDERS, 1L));
    }

    @Test
    void aCommittedOffsetMustNotDecrease() {
        sample(history.now(), ORDERLY, 0, 3);
        long overlapping = history.now();
        sample(history.now(), ORDERLY, 0, 7);
        sample(overlapping, ORDERLY, 0, 3);
        sample(history.now(), ORDERLY, 1, 0);
        sample(history.now(), CONCURRENT, 0, 0);
        assertThat(found()).isEmpty();

        sample(history.now(), ORDERLY, 0, 6);
        sample(overlapping, ORDERLY, 0, 2);
        assertThat(found()).isEqualTo(Map.of(Kind.OFFSET_WENT_BACK, 2L));
    }

    private Stamp invoked() {
        Stamp stamp = new Stamp(0, sequence++);
        history.sendInvoked(stamp, -1);
        return stamp;
    }

    private Stamp acknowledged() {
        Stamp stamp = invoked();
        history.sendAcknowledged(stamp, 0, stamp.sequence());
        return stamp;
    }

    private void consume(Group group, int key, Stamp... stamps) {
        for (Stamp stamp : stamps) {
            begin(group, "a", stamp, 0, key);
            end(group, "a", stamp, 0, true);
        }
    }

    private void begin(Group group, String member, Stamp stamp, int queue, int key) {
        history.add(nanos -> new Processing(nanos, group, member, stamp, queue, key));
    }

    private void end(Group group, String member, Stamp stamp, int queue, boolean succeeded) {
        history.add(nanos -> new Processed(nanos, group, member, stamp, queue, succeeded));
    }

    private void sample(long asked, Group group, int queue, long offset) {
        history.add(nanos -> new OffsetSampled(nanos, asked, 1, group, queue, offset));
    }

    private Map<Kind, Long> found() {
        return ClassicGroupChecker.check(history.events()).counts();
    }
}
