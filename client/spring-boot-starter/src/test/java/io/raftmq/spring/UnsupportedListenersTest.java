package io.raftmq.spring;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.raftmq.client.Message;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;

class UnsupportedListenersTest {
    static class OutgoingMessage {
        @RaftMqListener(topics = "t", group = "g")
        void on(Message message) {}
    }

    static class Futures {
        @RaftMqListener(topics = "t", group = "g")
        void on(List<CompletableFuture<String>> values) {}
    }

    static class AbstractPayload {
        @RaftMqListener(topics = "t", group = "g")
        void on(Runnable payload) {}
    }

    static class NoParameters {
        @RaftMqListener(topics = "t", group = "g")
        void on() {}
    }

    static class BooleanResult {
        @RaftMqListener(topics = "t", group = "g")
        boolean on(String text) {
            return false;
        }
    }

    static class NothingToSend {
        @RaftMqListener(topics = "t", group = "g")
        @SendTo
        void on(String text) {}
    }

    static class BatchOfOne {
        @RaftMqListener(topics = "t", group = "g", batch = true)
        void on(String text) {}
    }

    static class PrimitiveWithoutDefault {
        @RaftMqListener(topics = "t", group = "g")
        void on(@Header(required = false) int floor) {}
    }

    static class MissingHandler {
        @RaftMqListener(topics = "t", group = "g", errorHandler = "absent")
        void on(String text) {}
    }

    static class TwoFilters {
        @RaftMqListener(topics = "t", group = "g", filter = "a")
        void on(String text) {}

        @RaftMqListener(topics = "t", group = "g", filter = "b")
        void other(String text) {}
    }

    static class TwoRevisions {
        @RaftMqListener(topics = "t", group = "g")
        void on(String text) {}

        @RaftMqListener(topics = "t", group = "g", revision = "2")
        void other(String text) {}
    }

    @EnableAsync
    static class Asynchronous {
        @Async
        @RaftMqListener(topics = "t", group = "g")
        public void on(String text) {}
    }

    @Test
    void anAsyncListenerStartsWithAWarning() {
        Logger logger = (Logger) LoggerFactory.getLogger(ListenerFactory.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        logger.setLevel(Level.WARN);
        try {
            new FakeClient()
                    .runner()
                    .withBean(Asynchronous.class)
                    .run(context -> assertThat(context).hasNotFailed());
        } finally {
            logger.setLevel(null);
            logger.detachAppender(lines);
        }
        assertThat(lines.list.toString()).contains("Asynchronous.on is @Async");
    }

    static Object[][] listeners() {
        return new Object[][] {
            {OutgoingMessage.class, "is not supported"},
            {Futures.class, "is not supported"},
            {AbstractPayload.class, "Jackson cannot create"},
            {NoParameters.class, "no parameters"},
            {BooleanResult.class, "must return void"},
            {NothingToSend.class, "must return a payload"},
            {BatchOfOne.class, "must be lists"},
            {PrimitiveWithoutDefault.class, "not a valid int"},
            {MissingHandler.class, "absent"},
            {TwoFilters.class, "filters for topic t differ"},
            {TwoRevisions.class, "same mode and revision"}
        };
    }

    @ParameterizedTest
    @MethodSource("listeners")
    void theStartFailsAndNamesTheMethod(Class<?> listener, String reason) {
        FakeClient fake = new FakeClient();
        fake.runner()
                .withBean(listener)
                .run(context ->
                        assertThat(context).getFailure().hasMessageContainingAll(listener.getName() + ".on", reason));
        assertThat(fake.options).isEmpty();
    }
}
