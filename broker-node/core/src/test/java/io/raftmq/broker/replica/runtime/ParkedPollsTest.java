package io.raftmq.broker.replica.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.api.Call;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ParkedPollsTest {
    private static final long NOW_MS = 1_000;

    /** One that waits for 30 s and is not tried here. */
    private record Waiting(long retryAtMs, @Nullable String sharesFate) implements Poll {
        @Override
        public Call call() {
            throw new IllegalStateException("nobody is answered");
        }

        @Override
        public long deadlineNanos() {
            return 30_000_000_000L;
        }

        @Override
        public Attempt attempt(LeaderContext context, boolean last) {
            return Attempt.WAITING;
        }
    }

    private static long msToNext(Waiting... polls) {
        ParkedPolls parked = new ParkedPolls(polls.length);
        for (Waiting poll : polls) {
            assertThat(parked.park(poll)).isTrue();
        }
        return parked.nanosToNext(0, at -> (at - NOW_MS) * 1_000_000) / 1_000_000;
    }

    @Test
    void aPollThatWasLeftOutSinceAnotherOfItsGroupFoundNothingWakesNobody() {
        Waiting tried = new Waiting(Long.MAX_VALUE, "billing");
        Waiting leftOut = new Waiting(NOW_MS - 10, "billing");
        assertThat(msToNext(tried, leftOut)).isEqualTo(30_000);
    }

    @Test
    void theFirstPollOfEachGroupAndEachThatWaitsForItselfIsTriedInTime() {
        Waiting billing = new Waiting(NOW_MS + 300, "billing");
        assertThat(msToNext(billing, new Waiting(NOW_MS + 200, "shipping"))).isEqualTo(200);
        assertThat(msToNext(billing, new Waiting(NOW_MS + 400, null), new Waiting(NOW_MS + 100, null)))
                .isEqualTo(100);
        assertThat(msToNext(billing, new Waiting(NOW_MS + 100, "billing"))).isEqualTo(300);
    }

    @Test
    void atTheBoundTheGroupWithTheMostPollsMakesRoom() {
        ParkedPolls parked = new ParkedPolls(4);
        for (int i = 0; i < 4; i++) {
            parked.park(new Waiting(i, "greedy"));
        }
        assertThat(parked.displace(new Waiting(4, "greedy"))).isEqualTo(new Waiting(4, "greedy"));
        assertThat(parked.displace(new Waiting(5, "billing"))).isEqualTo(new Waiting(3, "greedy"));
        assertThat(parked.displace(new Waiting(6, null))).isEqualTo(new Waiting(2, "greedy"));
        assertThat(parked.displace(new Waiting(7, "billing"))).isEqualTo(new Waiting(7, "billing"));
        assertThat(parked.size()).isEqualTo(4);
    }
}
