package io.raftmq.client.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.FailureCode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RetryLogTest {
    @Test
    void logsTheFirstFailureAndThenOneEveryThirtySeconds() {
        List<String> lines = new ArrayList<>();
        AtomicLong now = new AtomicLong();
        RetryLog log = new RetryLog(lines::add, now::get);
        for (int second = 0; second < 45; second++) {
            now.set(TimeUnit.SECONDS.toNanos(second));
            log.failed("reading t-0", RequestException.local(FailureCode.BUSY, "full"));
        }
        assertThat(lines)
                .containsExactly(
                        "reading t-0: BUSY (AFTER_WAIT): full",
                        "reading t-0: BUSY (AFTER_WAIT): full (29 more failures since the last report)");
    }
}
