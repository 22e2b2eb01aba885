package io.raftmq.broker.monitor.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import org.junit.jupiter.api.Test;

class ShareableLineTest {
    private static String line(String logger, Throwable thrown, Object... arguments) {
        return ShareableLine.of(new LoggingEvent(
                "", new LoggerContext().getLogger(logger), Level.WARN, "saw {} of {}", thrown, arguments));
    }

    @Test
    void whatMayQuoteARequestIsLeftOut() {
        Throwable thrown = new IllegalStateException("secret", new IllegalArgumentException("secret"));
        assertThat(line("io.raftmq.store.Log", thrown, thrown, "a\nb"))
                .contains(
                        "saw java.lang.IllegalStateException of a\\nb",
                        "Caused by: java.lang.IllegalArgumentException",
                        "ShareableLineTest")
                .doesNotContain("secret");
        assertThat(line("com.alipay.Replicator", null, "secret", 1)).endsWith("saw {} of {}\n");
        assertThat(line("io.raftmq.broker.access.LoginCounters", null, "secret", 1))
                .endsWith("saw {} of {}\n");
    }

    @Test
    void onlyTheNewestLinesAreKept() {
        RecentLog log = new RecentLog();
        for (int i = 0; i < 1_000; i++) {
            log.add("x".repeat(1_000) + " " + i + "\n");
        }
        assertThat(log.text()).hasSizeBetween(200_000, 256 << 10).endsWith(" 999\n");
    }
}
