package io.raftmq.store.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.CopyLag;
import io.raftmq.store.GroupId;
import io.raftmq.store.RaftGroup;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One voter, and its learner in another site. */
@Tag("cluster")
class StandbyTest {
    private static final GroupId GROUP = new GroupId(70, 0);
    private static final CopyLag CURRENT = new CopyLag(0, 0, 0, true);

    private Cluster cluster;
    private StoreNode active;
    private StoreNode standby;

    @BeforeEach
    void start(@TempDir Path root) {
        cluster = new Cluster(root, 2);
        active = cluster.nodes.get(0);
        standby = cluster.nodes.get(1);
        startActive();
        cluster.askLeader(GROUP, leader -> leader.addLearners(Set.of(standby.self)));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void theLagCountsOnlyWhatWasAcknowledged() {
        assertThat(leader().copyLag(standby.self)).as("before any response").isEmpty();
        standby.start(GROUP, Set.of());
        awaitLag(CURRENT::equals);

        standby.close();
        long last = cluster.propose(GROUP, 200, "x".repeat(64 << 10)); // more than the link's window
        CopyLag lag = awaitLag(now -> now.millis() > 0);
        assertThat(lag.entries()).isGreaterThanOrEqualTo(200);
        assertThat(lag.bytes()).isPositive();

        active.close();
        active.open();
        startActive();
        assertThat(leader().copyLag(standby.self)).as("under a new leader").isEmpty();

        standby.open().start(GROUP, Set.of());
        awaitLag(CURRENT::equals);
        Cluster.awaitApplied(standby, GROUP, last);
        assertThat(standby.group(GROUP).isComplete()).isTrue();
    }

    @Test
    void snapshotsOfferedToADeadStandbyHoldNoTrim() {
        standby.start(GROUP, Set.of());
        awaitLag(CURRENT::equals);
        active.store().keepLogForStandby(true);
        standby.close();

        for (int round = 0; round < 3; round++) {
            trim();
        }

        assertThat(awaitLag(any -> true).complete()).isFalse();
    }

    @Test
    void aStateWithoutItsMessagesIsIncompleteAndHoldsNoTrimUnderPressure() {
        trim();
        standby.store()
                .appendGate((id, bytes, committed) -> standby.group(id).state().appliedIndex() == 0);
        long refused = cluster.propose(GROUP, 1, "refused");
        Cluster.awaitApplied(active, GROUP, refused);
        standby.start(GROUP, Set.of());
        Cluster.awaitApplied(standby, GROUP, refused);

        assertThat(standby.group(GROUP).isComplete()).isFalse();
        assertThat(awaitLag(any -> true).complete()).isFalse();

        trim();
        standby.store().appendGate((id, bytes, committed) -> true);
        awaitLag(CURRENT::equals);
        Await.until("a complete copy", standby.group(GROUP)::isComplete);
    }

    private void startActive() {
        active.store().toleratePauses(60_000); // a new term would forget what a stopped standby acknowledged

        active.store().otherSite(Set.of(standby.self));
        active.start(GROUP, Set.of(active.self));
    }

    private RaftGroup leader() {
        return cluster.leader(GROUP).group(GROUP);
    }

    private void trim() {
        long last = cluster.propose(GROUP, 10, "trimmed ");
        leader().trim(last);
        Await.until("the trim", () -> leader().firstIndex() == last);
    }

    private CopyLag awaitLag(Predicate<CopyLag> expected) {
        return Await.value(
                "the standby's lag", () -> leader().copyLag(standby.self).filter(expected));
    }
}
