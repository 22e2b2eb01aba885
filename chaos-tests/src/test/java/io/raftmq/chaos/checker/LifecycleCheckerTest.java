package io.raftmq.chaos.checker;

import static io.raftmq.chaos.history.LifecycleEvent.WHOLE_GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.chaos.checker.Anomaly.Kind;
import io.raftmq.chaos.history.History;
import io.raftmq.chaos.history.LifecycleEvent.Called;
import io.raftmq.chaos.history.LifecycleEvent.Closed;
import io.raftmq.chaos.history.LifecycleEvent.DeadLettered;
import io.raftmq.chaos.history.LifecycleEvent.Killed;
import io.raftmq.chaos.history.LifecycleEvent.LeaseSeen;
import io.raftmq.chaos.history.LifecycleEvent.Retired;
import io.raftmq.chaos.history.LifecycleEvent.Started;
import io.raftmq.chaos.history.LifecycleEvent.Subscribed;
import io.raftmq.chaos.history.LifecycleEvent.TopicDeleted;
import io.raftmq.chaos.history.Stamp;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LifecycleCheckerTest {
    private final AtomicLong clock = new AtomicLong();
    private final History history = new History(100, clock::incrementAndGet);

    @BeforeEach
    void subscribe() {
        history.add(nanos -> new Subscribed(nanos, "g", 0));
        history.add(nanos -> new Subscribed(nanos, "g", 1));
    }

    @Test
    void aMessageSentAfterTheFirstStartMustArrive() {
        start(WHOLE_GROUP);
        Stamp stamp = send(0);
        start(WHOLE_GROUP);
        call("other", WHOLE_GROUP, stamp);
        assertThat(found()).isEqualTo(Map.of(Kind.LOST, 1L));
        assertThat(LifecycleChecker.missing(history.events(), "g")).isOne();

        call("g", WHOLE_GROUP, stamp);
        assertThat(found()).isEmpty();
    }

    @Test
    void eachBroadcastReaderMustGetIt() {
        start(0);
        start(1);
        call("g", 0, send(0));
        assertThat(found()).isEqualTo(Map.of(Kind.LOST, 1L));
    }

    @Test
    void someMessagesNeedNotArrive() {
        Stamp concurrent = new Stamp(0, 1_000);
        history.sendInvoked(concurrent, 0);
        start(WHOLE_GROUP);
        history.sendAcknowledged(concurrent, 0, 0);
        Stamp unknown = new Stamp(0, 1_001);
        history.sendInvoked(unknown, 0);
        history.sendUnknown(unknown, "TIMED_OUT");
        send(1);
        history.add(nanos -> new TopicDeleted(nanos, 1));
        send(2); // not subscribed
        history.add(nanos -> new Retired(nanos, "g"));
        send(0);
        assertThat(found()).isEmpty();
    }

    @Test
    void aDeadLetterNeedsAListenerCallInItsGroup() {
        Stamp stamp = send(0);
        call("other", WHOLE_GROUP, stamp);
        history.add(nanos -> new DeadLettered(nanos, "g", stamp));
        assertThat(found()).isEqualTo(Map.of(Kind.WRONGLY_BURIED, 1L));

        call("g", WHOLE_GROUP, stamp);
        assertThat(found()).isEmpty();
    }

    @Test
    void aClosedMemberHoldsNoLease() {
        history.add(nanos -> new Closed(nanos, "m", false));
        seeLease(history.now(), "m", true);
        assertThat(found()).isEqualTo(Map.of(Kind.LEFT_LEASED, 1L));
    }

    @Test
    void aLeaseMayOutliveAKillOrALeaderChange() {
        long beforeClose = history.now();
        history.add(nanos -> new Closed(nanos, "closed", true));
        history.add(nanos -> new Killed(nanos, "killed"));
        seeLease(beforeClose, "closed", true);
        seeLease(history.now(), "closed", false);
        seeLease(history.now(), "killed", true);
        assertThat(found()).isEmpty();
    }

    private void start(int reader) {
        history.add(nanos -> new Started(nanos, "g", reader, "m"));
    }

    private Stamp send(int topic) {
        Stamp stamp = new Stamp(topic, history.size());
        history.sendInvoked(stamp, 0);
        history.sendAcknowledged(stamp, 0, stamp.sequence());
        return stamp;
    }

    private void call(String group, int reader, Stamp stamp) {
        history.add(nanos -> new Called(nanos, group, reader, "m", stamp));
    }

    private void seeLease(long asked, String member, boolean sameLeader) {
        history.add(nanos -> new LeaseSeen(nanos, asked, member, "t-0 offset 7", sameLeader));
    }

    private Map<Kind, Long> found() {
        return LifecycleChecker.check(history.events()).counts();
    }
}
