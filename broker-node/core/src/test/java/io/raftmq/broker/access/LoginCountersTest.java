package io.raftmq.broker.access;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class LoginCountersTest {
    @Test
    void onlyTheNamesOfUsersAreLogged() {
        Logger logger = (Logger) LoggerFactory.getLogger(LoginCounters.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        try {
            for (String name : List.of("shop", "tiger-lily")) {
                new LoginCounters("shop"::equals).failed(name, InetAddress.getLoopbackAddress());
            }
        } finally {
            logger.detachAppender(lines);
        }

        assertThat(lines.list.toString())
                .contains("login as shop", "login as an unknown user")
                .doesNotContain("tiger-lily");
    }
}
