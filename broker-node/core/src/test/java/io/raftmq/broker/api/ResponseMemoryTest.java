package io.raftmq.broker.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ResponseMemoryTest {
    private final ResponseMemory budget = new ResponseMemory();

    @BeforeEach
    void limit() {
        budget.limitTo(1_280);
    }

    private ReservedMemory holding(long bytes) {
        ReservedMemory memory = new Recipient(budget, 1).newReservation();
        memory.count(bytes);
        return memory;
    }

    @Test
    void onlySmallReadsOvertakeALargeOneThatWaits() {
        ReservedMemory first = holding(800);
        var second = holding(0).add(800, "pull", 0);
        assertThat(second).isNotDone();
        assertThat(holding(0).tryAdd(100)).isFalse();
        assertThat(budget.takeSpare(100)).isFalse();
        assertThat(holding(0).tryAdd(10)).isTrue();
        first.sending(200);
        assertThat(second).isCompletedWithValue(true);
        assertThat(budget.used()).isEqualTo(1_010);
    }

    @Test
    void kindsTakeTurnsAndEachServesTheEarliestDeadline() {
        ReservedMemory first = holding(800);
        ReservedMemory early = holding(0);
        var late = holding(0).add(800, "pull", 2);
        var served = early.add(800, "pull", 1);
        var other = holding(0).add(800, "receive", 3);
        first.close();
        assertThat(served).isCompletedWithValue(true);
        early.close();
        assertThat(other).isCompletedWithValue(true);
        assertThat(late).isNotDone();
    }

    @Test
    void whenAllHoldersWaitOnlyTheOldestExceedsTheLimit() {
        ReservedMemory oldest = holding(500);
        ReservedMemory younger = holding(500);
        var first = oldest.add(500, "search", 1);
        assertThat(first).isNotDone();
        var second = younger.add(5_000, "search", 0);
        assertThat(first).isCompletedWithValue(true);
        assertThat(second).isNotDone();
        oldest.close();
        assertThat(second).isCompletedWithValue(true);
        assertThat(holding(0).tryAdd(10)).isTrue();
    }

    @Test
    void givingUpOrClosingLeavesNothingBehind() {
        ReservedMemory full = holding(1_000);
        ReservedMemory closed = holding(5);
        holding(0).add(500, "pull", 0).complete(false);
        CompletableFuture<Boolean> dropped = closed.add(500, "pull", 0);
        closed.close();
        full.close();
        closed.count(7);
        closed.sending(7);
        assertThat(dropped).isCompletedWithValue(false);
        assertThat(closed.tryAdd(1)).isFalse();
        assertThat(budget.used()).isZero();
        assertThat(budget.waiting()).isZero();
        assertThat(budget.isContended()).isFalse();
    }

    @Test
    void aClientThatDoesNotReadHoldsUpOnlyItself() {
        Recipient stalled = new Recipient(budget, 1);
        ReservedMemory unread = stalled.newReservation();
        unread.sending(200);
        var more = stalled.newReservation().add(100, "pull", 0);
        assertThat(holding(0).add(100, "pull", 1)).isCompletedWithValue(true);
        assertThat(more).isNotDone();
        assertThat(secondsUntilClosed(stalled, false)).isEqualTo(-1);
        unread.close();
        assertThat(more).isCompletedWithValue(true);
    }

    @Test
    void whileOthersWaitAStalledClientIsClosedSoonAndASlowOneLater() {
        Recipient stalled = new Recipient(budget, 1);
        Recipient slow = new Recipient(budget, 1);
        stalled.newReservation().sending(500);
        slow.newReservation().sending(500);
        assertThat(holding(0).add(500, "pull", 0)).isNotDone();
        assertThat(secondsUntilClosed(stalled, false)).isEqualTo(10);
        assertThat(secondsUntilClosed(slow, true)).isEqualTo(30);
        assertThat(secondsUntilClosed(new Recipient(budget, 1), false)).isEqualTo(-1);
    }

    @Test
    void optionalCopiesTakeAQuarterAtMost() {
        assertThat(budget.takeSpare(320)).isTrue();
        assertThat(budget.takeSpare(1)).isFalse();
        budget.releaseSpare(320);
        assertThat(budget.used()).isZero();
    }

    private static int secondsUntilClosed(Recipient client, boolean progress) {
        return IntStream.range(0, 100)
                .filter(second -> client.tick(progress))
                .findFirst()
                .orElse(-1);
    }
}
