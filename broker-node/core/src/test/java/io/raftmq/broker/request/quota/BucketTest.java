package io.raftmq.broker.request.quota;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BucketTest {
    private static final double ALL = 1;
    private static final double A_THIRD = 1 / 3.0;

    /** A client's limit is one for all of its topics, of which this node leads more or less. */
    @Test
    void aBusyTopicDoesNotKeepAnotherWaiting() {
        Bucket bucket = new Bucket(900, 0);
        int others = 0;
        for (int turn = 0; turn < 1_000; turn++) {
            long now = TimeUnit.MILLISECONDS.toNanos(10 * turn);
            // Who comes first when there is room again is chance.
            if (turn % 2 == 0 && bucket.waitNanos(A_THIRD, now) == 0) {
                bucket.take(1, A_THIRD, now);
                others += turn >= 500 ? 1 : 0;
            }
            while (turn % 2 == 1 && bucket.waitNanos(ALL, now) == 0) {
                bucket.take(50, ALL, now);
            }
        }
        assertThat(others).isPositive();
    }
}
