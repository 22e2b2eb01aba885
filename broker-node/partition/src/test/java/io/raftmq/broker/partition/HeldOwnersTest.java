package io.raftmq.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.model.CheckedBatch;
import io.raftmq.broker.partition.model.held.HeldAccess;
import io.raftmq.broker.partition.query.PendingTimer;
import io.raftmq.broker.partition.query.TimerPage;
import io.raftmq.broker.partition.result.Cancelled;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.CheckTransactionsRequest;
import io.raftmq.client.wire.proto.EndTransactionRequest;
import io.raftmq.client.wire.proto.TransactionDecision;
import io.raftmq.client.wire.proto.TransactionEnd;
import io.raftmq.client.wire.proto.TransactionTerms;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Timed and half messages belong to the user who sent them. */
class HeldOwnersTest {
    private static final String GROUP = "checkout";
    private static final HeldAccess SHOP = new HeldAccess("shop", group -> false);
    private static final HeldAccess KIOSK = new HeldAccess("kiosk", group -> false);
    private static final HeldAccess GRANTED = new HeldAccess("standby", GROUP::equals);

    private final TestPartition p = new TestPartition();

    @Test
    void checksGoToTheOwnerAndToHoldersOfTheGroupGrant() {
        long first = half("shop", TestBatches.half(2));
        long keyed = half("shop", TestBatches.keyedHalf("order-1"));
        long kiosks = half("kiosk", TestBatches.half(1));
        restart();
        p.now += 60_000;

        assertThat(check(KIOSK, 10)).containsExactly(kiosks);
        assertThat(p.leader.nextCheckAt(GROUP, KIOSK, p.now)).isGreaterThan(p.now);
        assertThat(p.leader.nextCheckAt(GROUP, SHOP, p.now)).isLessThanOrEqualTo(p.now);
        assertThat(check(SHOP, 1)).containsExactly(first);
        assertThat(check(GRANTED, 10)).containsExactly(first + 1, keyed);
    }

    @Test
    void anotherSenderCannotDecideATransaction() {
        long first = half("shop", TestBatches.half(3));
        assertThat(commit(first + 1, SHOP)).isZero();
        restart();

        assertThat(commit(first, KIOSK)).isEqualTo(ErrorCode.UNKNOWN_TRANSACTION.id());
        assertThat(p.machine.endOffset()).isEqualTo(1);
        assertThat(commit(first, GRANTED)).isZero();
        assertThat(commit(first + 2, HeldAccess.ALL)).isZero();
        assertThat(p.machine.endOffset()).isEqualTo(3);
    }

    @Test
    void anotherSenderNeitherListsNorCancelsATimer() {
        long due = p.now + 1_000;
        long first = timed("shop", HeldBatches.timed(due, due, due));
        long keyed = timed("shop", TestBatches.keyedTimed(due, "order-1"));
        assertThat(p.committed(p.leader.decideCancelTimer(first + 1, SHOP, p.now)))
                .isEqualTo(Cancelled.NOW);
        restart();

        assertThat(list(KIOSK)).isEmpty();
        assertThat(list(SHOP)).containsExactly(first, first + 2, keyed);
        for (long id : list(HeldAccess.ALL)) {
            p.refused(p.leader.decideCancelTimer(id, KIOSK, p.now), ErrorCode.FORBIDDEN);
        }
        assertThat(p.committed(p.leader.decideCancelTimer(keyed, HeldAccess.ALL, p.now)))
                .isEqualTo(Cancelled.NOW);
    }

    @Test
    void whatHasNoOwnerIsOpenToEverySender() {
        timed("shop", HeldBatches.timed(p.now + 100_000));
        long timer = timed(HeldAccess.NO_OWNER, HeldBatches.timed(p.now + 100_000));
        long transaction = half(HeldAccess.NO_OWNER, TestBatches.half(1));
        p.now += 60_000;

        assertThat(list(KIOSK)).containsExactly(timer);
        assertThat(p.committed(p.leader.decideCancelTimer(timer, KIOSK, p.now))).isEqualTo(Cancelled.NOW);
        assertThat(check(KIOSK, 10)).containsExactly(transaction);
        assertThat(commit(transaction, KIOSK)).isZero();
    }

    @Test
    void aPageThatSkipsManyTimersSaysWhereToContinue() {
        for (int batch = 0; batch < 101; batch++) {
            long due = p.now + 1_000 + batch * 100;
            timed("shop", HeldBatches.timed(LongStream.range(due, due + 100).toArray()));
        }
        long own = timed("kiosk", HeldBatches.timed(p.now + 100_000));

        TimerPage cut = p.machine.waiting().timers(0, 0, 10, KIOSK);
        assertThat(cut.timers()).isEmpty();
        TimerPage rest =
                p.machine.waiting().timers(cut.next().dueMs(), cut.next().first(), 10, KIOSK);
        assertThat(rest.timers()).extracting(PendingTimer::heldId).containsExactly(own);
        assertThat(rest.next()).isNull();
    }

    private void restart() {
        p.reload();
        p.leader = p.machine.startLeading(++p.term);
    }

    private long half(String owner, CheckedBatch batch) {
        TransactionTerms terms =
                TransactionTerms.newBuilder().setProducerGroup(GROUP).build();
        return p.committed(p.leader.decideSend(batch, terms, 600_000, owner, p.now))
                .heldId();
    }

    private long timed(String owner, CheckedBatch batch) {
        return p.committed(p.leader.decideSend(batch, null, 600_000, owner, p.now))
                .heldId();
    }

    private List<Long> list(HeldAccess access) {
        return p.machine.waiting().timers(0, 0, 10, access).timers().stream()
                .map(PendingTimer::heldId)
                .toList();
    }

    private List<Long> check(HeldAccess access, int max) {
        CheckTransactionsRequest request = CheckTransactionsRequest.newBuilder()
                .setProducerGroup(GROUP)
                .setMaxChecks(max)
                .build();
        return p.committed(p.leader.decideCheck(request, access, p.now)).stream()
                .map(half -> half.transaction().id())
                .toList();
    }

    private int commit(long id, HeldAccess access) {
        EndTransactionRequest request = EndTransactionRequest.newBuilder()
                .setProducerGroup(GROUP)
                .addEnds(TransactionEnd.newBuilder().setId(id).setDecision(TransactionDecision.TRANSACTION_COMMIT))
                .build();
        var decision = p.leader.decideEnd(request, access, p.now);
        return (decision instanceof Decision.Done ? p.now(decision) : p.committed(decision))
                .get(0)
                .getError();
    }
}
