package io.raftmq.store.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SlowVotesTest {
    private int stallMillis;
    private long nanos;
    private final SlowVotes votes = new SlowVotes(() -> stallMillis, () -> nanos);

    @Test
    void aFastDiskOrAGroupWithoutAnElectionChangesNothing() {
        stallMillis = 2_000;
        assertThat(votes.mayHoldLock()).isFalse();
        stallMillis = SlowVotes.SLOW_MILLIS - 1;
        votes.during(() -> assertThat(votes.mayHoldLock()).isFalse());
        assertThat(votes.mayHoldLock()).isFalse();
    }

    @Test
    void onASlowDiskTheLockCountsAsHeldUntilTheElectionHasSettled() {
        stallMillis = 2_000;
        votes.during(() -> {
            nanos += TimeUnit.MINUTES.toNanos(1);
            assertThat(votes.mayHoldLock()).isTrue();
        });
        nanos += TimeUnit.SECONDS.toNanos(5);
        assertThat(votes.mayHoldLock()).isTrue();
        nanos += TimeUnit.SECONDS.toNanos(1);
        assertThat(votes.mayHoldLock()).isFalse();
    }
}
