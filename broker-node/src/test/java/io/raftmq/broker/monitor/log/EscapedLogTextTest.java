package io.raftmq.broker.monitor.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class EscapedLogTextTest {

    @Test
    void neitherAMessageNorAnExceptionForgesALogLine() throws Exception {
        LoggerContext context = new LoggerContext();
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(context);
        configurator.doConfigure(LogLines.class.getResource("/logback.xml"));
        Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        String text = "a\033[2K\nforged";
        LoggingEvent event =
                new LoggingEvent("", root, Level.WARN, "tag {}", new IllegalStateException(text), new Object[] {text});

        String log =
                new String(((LogLines) root.getAppender("LINES")).getEncoder().encode(event), StandardCharsets.UTF_8);

        assertThat(log)
                .contains("tag a\\u001b[2K\\nforged")
                .containsOnlyOnce("IllegalStateException")
                .doesNotContain("\033");
        assertThat(log.lines().skip(1)).allMatch(line -> line.startsWith("  "));
    }
}
