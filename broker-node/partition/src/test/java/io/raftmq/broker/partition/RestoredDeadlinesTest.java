package io.raftmq.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftmq.broker.partition.decide.MemberDecider;
import io.raftmq.broker.partition.model.Retention;
import io.raftmq.client.wire.proto.ChangeInvisibleRequest;
import io.raftmq.client.wire.proto.CommitOffsetRequest;
import io.raftmq.client.wire.proto.RestoreSurvey;
import io.raftmq.client.wire.proto.RestoreSurveyRequest;
import io.raftmq.client.wire.proto.TransactionTerms;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A partition is restored eight days after its backup. Dead letters are kept for an hour here. */
class RestoredDeadlinesTest {
    private static final long MINUTE = 60_000;
    private static final long HOUR = 60 * MINUTE;
    private static final long AWAY = 8 * 24 * HOUR;

    private final TestPartition p = new TestPartition();

    @Test
    void deadLettersAndMessagesKeepTheTimeTheyHadLeftOverTwoRestores() {
        bury();
        pass(20 * MINUTE);
        restore();
        pass(20 * MINUTE);
        restore();
        bury();
        pass(20 * MINUTE - 1);
        assertKept(2);
        pass(1);
        assertKept(1);
        pass(40 * MINUTE - 1);
        assertKept(1);
        pass(1);
        assertKept(0);
    }

    @Test
    void aTransactionKeepsItsRemainingTimeAndAtLeastAnHour() {
        begin(4 * HOUR);
        pass(HOUR);
        begin(MINUTE);
        restore();
        List<Integer> open = new ArrayList<>();
        for (long step : List.of(HOUR - 1, 1L, 2 * HOUR - 1, 1L)) {
            pass(step);
            open.add(p.machine.waiting().openTransactions());
        }
        assertThat(open).containsExactly(2, 1, 1, 0);
    }

    @Test
    void aPromotionOfAnOldCopyKeepsItsTransactionsMessagesAndDeadLetters() {
        bury();
        begin(4 * HOUR);
        p.machine.stopLeading();
        p.term += PartitionJumps.TERMS;
        p.commit(PartitionJumps.entry(true, true, Map.of(), p.machine.groupTimeMs()), p.term);
        pass(AWAY);
        pass(HOUR - 1);
        assertKept(1);
        pass(3 * HOUR);
        assertThat(p.machine.waiting().openTransactions()).isOne();
        pass(1);
        assertThat(p.machine.waiting().openTransactions()).isZero();
    }

    @Test
    void broadcastMembersAndPullGroupsAreNotIdleMeanwhile() {
        p.produce(5);
        CommitOffsetRequest.Builder commit = CommitOffsetRequest.newBuilder().setOffset(2);
        p.committed(p.leader.decideCommitOffset(commit.setGroup("pull").build(), 0, p.now));
        p.committed(p.leader.decideCommitOffset(
                commit.setGroup("cache").setMember("m").build(), 0, p.now));
        restore();
        pass(MemberDecider.IDLE_MS - 1);
        assertThat(p.machine.groups().names()).containsExactly("cache", "pull");
        assertThat(p.machine.groups().members("cache")).containsKey("m");
        pass(2);
        assertThat(p.machine.groups().names()).isEmpty();
    }

    @Test
    void theSurveyCountsWhatWouldExpire() {
        bury();
        pass(30 * MINUTE);
        begin(HOUR);
        p.committed(p.leader.decideProduce(
                TestBatches.with(List.of(TestBatches.ttl(HOUR), TestBatches.ttl(2 * AWAY))), p.now));
        RestoreSurveyRequest.Builder rows =
                RestoreSurveyRequest.newBuilder().setTimeMs(p.now).setRetentionMs(10 * MINUTE);
        p.state.scan(new byte[] {0}, new byte[] {0x7F}, (key, value) -> {
            rows.addKeys(ByteString.copyFrom(key)).addValues(ByteString.copyFrom(value));
            return true;
        });
        RestoreSurvey unpaused = StateSurvey.count(rows.build(), group -> p.settings, p.now + AWAY);
        assertThat(List.of(unpaused.getMessages(), unpaused.getDeadLetters(), unpaused.getTransactions()))
                .containsExactly(3L, 1L, 1L);
        assertThat(expiring(unpaused)).containsExactly(3L, 1L, 1L);
        assertThat(expiring(
                        StateSurvey.count(rows.setPausesDeadlines(true).build(), group -> p.settings, p.now + AWAY)))
                .containsExactly(1L, 1L, 0L);
    }

    private static List<Long> expiring(RestoreSurvey survey) {
        return List.of(survey.getBeyondRetention(), survey.getBeyondTimeToLive(), survey.getExpiredTransactions());
    }

    private void assertKept(int count) {
        assertThat(p.machine.deadLetters().held()).isEqualTo(count);
        assertThat(p.machine.endOffset() - p.machine.logStartOffset()).isEqualTo(count);
    }

    private void bury() {
        long offset = p.produce(1);
        long lease = p.receive(1).leases().get(0).leaseId();
        p.committed(p.leader.decideChangeInvisible(
                ChangeInvisibleRequest.newBuilder()
                        .setGroup(TestPartition.GROUP)
                        .setFailed(true)
                        .setReject(true)
                        .addRuns(TestPartition.run(offset, 1, lease))
                        .build(),
                p.now));
    }

    private void begin(long timeoutMs) {
        TransactionTerms terms = TransactionTerms.newBuilder()
                .setProducerGroup("shop")
                .setFirstCheckMs(1_000)
                .setTimeoutMs(timeoutMs)
                .build();
        p.committed(p.leader.decideHalf(TestBatches.half(1, 10), terms, p.now));
    }

    private void restore() {
        p.machine.stopLeading();
        p.term += PartitionJumps.TERMS;
        p.commit(PartitionJumps.entryAfterRestore(p.now, null), p.term);
        pass(AWAY);
    }

    /** Restarts the replica, and runs the leader's periodic checks. The one that ends a pause comes last. */
    private void pass(long ms) {
        p.now += ms;
        p.reload();
        p.leaderChange();
        p.committed(p.leader.decideExpired(p.now));
        p.committed(p.leader.decideTrim(new Retention(HOUR, -1, 0), p.now));
        p.committed(p.leader.decideForgetMembers(p.now));
        p.committed(p.leader.decideForgetGroups(p.now));
        p.leader.decideOverdue(p.now);
        p.commitAll();
    }
}
