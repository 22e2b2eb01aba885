package io.raftmq.broker.replica.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.meta.placement.LeaderBalance.Transfer;
import io.raftmq.store.GroupId;
import io.raftmq.store.PeerAddress;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LeadAttemptsTest {
    private static final GroupId ID = new GroupId(7, 0);

    private final LeadAttempts attempts = new LeadAttempts();

    private boolean begin(long term, long registration, Duration at) {
        return attempts.begin(new Transfer(ID, new PeerAddress("a", 1, 0), registration), term, at.toNanos());
    }

    @Test
    void aTransferToOneNodeDoesNotDelayOneToAnotherWithTheSameEpoch() {
        begin(3, 1, Duration.ZERO);
        assertThat(begin(3, 1, Duration.ofSeconds(2))).isTrue();

        Transfer other = new Transfer(ID, new PeerAddress("b", 1, 0), 1);
        assertThat(attempts.begin(other, 5, Duration.ofSeconds(10).toNanos())).isFalse();
        assertThat(attempts.begin(other, 5, Duration.ofSeconds(12).toNanos())).isTrue();
    }

    @Test
    void aLeadThatCameJustNowStaysAWhile() {
        assertThat(begin(3, 1, Duration.ofSeconds(100))).isFalse();
        assertThat(begin(3, 1, Duration.ofMillis(100_999))).isFalse();
        assertThat(begin(3, 1, Duration.ofSeconds(101))).isTrue();
        assertThat(begin(5, 2, Duration.ofSeconds(102))).as("another term").isFalse();
        assertThat(begin(5, 2, Duration.ofSeconds(103))).isTrue();
    }

    @Test
    void whatNobodyTookIsOfferedAgainAfterMinutesOrWhenTheNodeHasStartedAnew() {
        begin(3, 1, Duration.ZERO);
        assertThat(begin(3, 1, Duration.ofSeconds(2))).isTrue();
        assertThat(begin(3, 1, Duration.ofSeconds(4))).isFalse();
        assertThat(begin(3, 2, Duration.ofSeconds(6))).as("started anew").isTrue();
        assertThat(begin(3, 2, Duration.ofSeconds(8))).isFalse();
        assertThat(begin(3, 2, Duration.ofSeconds(305))).isFalse();
        assertThat(begin(3, 2, Duration.ofSeconds(306))).isTrue();
    }

    @Test
    void whatCameBackFromANodeThatStuttersStaysForMinutes() {
        begin(3, 1, Duration.ZERO);
        assertThat(begin(3, 1, Duration.ofSeconds(2))).isTrue();
        assertThat(begin(5, 1, Duration.ofSeconds(10))).isFalse();
        assertThat(begin(5, 1, Duration.ofSeconds(20))).isFalse();
        assertThat(begin(5, 1, Duration.ofSeconds(302))).isTrue();
    }

    @Test
    void whatIsForgottenBeginsAnew() {
        begin(3, 1, Duration.ZERO);
        attempts.forget(id -> false);
        assertThat(begin(3, 1, Duration.ofSeconds(2))).isTrue();
        attempts.forget(ID::equals);
        assertThat(begin(3, 2, Duration.ofSeconds(4))).isFalse();
    }
}
