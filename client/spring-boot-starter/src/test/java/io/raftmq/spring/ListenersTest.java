package io.raftmq.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.client.ConsumeResult;
import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.PushMode;
import io.raftmq.client.TopicDescription;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.TransactionDecision;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

class ListenersTest {
    private final FakeClient fake = new FakeClient();

    record Order(int id, Instant at) {}

    record Job(Runnable task) {}

    abstract static class Collector<T> {
        final List<Object> seen = new ArrayList<>();

        @RaftMqListener(
                topics = "${topics:a, b}",
                group = "${group:billing}",
                filter = "${filter:paid}",
                threads = "${threads:2}",
                messageGroupAckWindow = "${window:8}",
                revision = "4")
        void collect(MessageView message, List<T> orders) throws IOException {
            if (orders.isEmpty()) {
                throw new IOException("no orders");
            }
            seen.add(message.offset());
            seen.addAll(orders);
        }
    }

    static class Billing extends Collector<Order> {
        @RaftMqListener(
                topics = "orders",
                group = "${second:cache}",
                mode = PushMode.BROADCAST,
                member = "${member:m1}",
                startFrom = "${from:2026-01-31T08:00:00Z}")
        ConsumeResult cache(String text) {
            return text.isEmpty() ? null : ConsumeResult.retryAfter(Duration.parse(text));
        }

        @RaftMqListener(topics = "orders", group = "abstract", orderly = true)
        void uninstantiable(Job payload) {}
    }

    static class TwoPayloads {
        @RaftMqListener(topics = "orders", group = "g")
        void on(String first, String second) {}
    }

    static class Asynchronous {
        @RaftMqListener(topics = "orders", group = "g")
        CompletableFuture<Void> on(String text) {
            return new CompletableFuture<>();
        }
    }

    static class Advised {
        @RaftMqListener(topics = "orders", group = "advised")
        public ConsumeResult on(String text) {
            return ConsumeResult.SUCCESS;
        }
    }

    private ApplicationContextRunner billing(String... properties) {
        return fake.runner().withBean(Billing.class).withPropertyValues(properties);
    }

    @Test
    void attributesAndPlaceholdersBecomeOptions() {
        billing("group=invoices").run(context -> {
            assertThat(fake.options.get("invoices"))
                    .isEqualTo(PushConsumerOptions.builder("invoices")
                            .subscribe("a", "paid")
                            .subscribe("b", "paid")
                            .threads(2)
                            .revision(4)
                            .messageGroupAckWindow(8)
                            .keepAlive(true)
                            .build());
            assertThat(fake.options.get("cache").member()).isEqualTo("m1");
            assertThat(fake.options.get("cache").startFrom().time()).isEqualTo("2026-01-31T08:00:00Z");
            assertThat(fake.options.get("abstract").orderly()).isTrue();
            assertThat(fake.running).hasSize(3);
        });
        assertThat(fake.running).isEmpty();
    }

    @Test
    void bodiesAreConvertedAndResultsPassedOn() {
        billing().run(context -> {
            assertThat(fake.deliver("billing", "[{\"id\":1,\"at\":0}]")).isEqualTo(ConsumeResult.SUCCESS);
            assertThat(context.getBean(Billing.class).seen).containsExactly(7L, new Order(1, Instant.EPOCH));
            assertThat(List.of("{oops", "", "null"))
                    .allMatch(body -> fake.deliver("billing", body).outcome() == ConsumeResult.Outcome.DEAD_LETTER);
            assertThatThrownBy(() -> fake.deliver("billing", "[]")).hasMessageContaining("no orders");
            assertThatThrownBy(() -> fake.deliver("abstract", "{\"task\":{}}"))
                    .hasMessageContaining("Jackson cannot create");
            assertThat(fake.deliver("cache", "PT5S").delay()).hasSeconds(5);
            assertThat(fake.deliver("cache", "")).isEqualTo(ConsumeResult.RETRY);
        });
    }

    @Test
    void callsGoThroughTheBeansProxy() {
        ProxyFactory proxy = new ProxyFactory(new Advised());
        proxy.addAdvice((MethodInterceptor) call -> ConsumeResult.DEAD_LETTER);
        fake.runner()
                .withBean(Advised.class, () -> (Advised) proxy.getProxy())
                .run(context -> assertThat(fake.deliver("advised", "x")).isEqualTo(ConsumeResult.DEAD_LETTER));
    }

    @Test
    void listenersCanBeStartedAndStoppedByHand() {
        billing("raftmq.listener.auto-startup=false").run(context -> {
            assertThat(fake.running).isEmpty();
            context.getBean(RaftMqListeners.class).start();
            assertThat(fake.running).hasSize(3);
            context.getBean(RaftMqListeners.class).stop();
            assertThat(fake.running).isEmpty();
        });
    }

    @Test
    void aPauseAffectsOneListenerAndSurvivesARestart() {
        billing().run(context -> {
            RaftMqListeners listeners = context.getBean(RaftMqListeners.class);
            listeners.pause("billing");
            assertThat(fake.running).containsOnly("abstract", "cache");
            listeners.stop();
            assertThatThrownBy(() -> listeners.resume("billing")).hasMessageContaining("stopped");
            listeners.start();
            assertThat(fake.running).containsOnly("abstract", "cache");
            listeners.resume("billing");
            assertThat(fake.running).hasSize(3);
            assertThatThrownBy(() -> listeners.pause("biling")).hasMessageContaining("[abstract, billing, cache]");
        });
    }

    @Test
    void aDeclaredTopicIsCreatedOrGrownButKeepsItsSettings() {
        ApplicationContextRunner runner = fake.runner()
                .withBean(
                        RaftMqTopic.class,
                        () -> new RaftMqTopic(
                                "orders", 2, TopicSettings.defaults().withRetention(Duration.ofHours(1))));
        runner.run(context -> assertThat(fake.topicChanges).containsExactly("createTopic 2 PT1H"));
        fake.topic = new TopicDescription("orders", 1, List.of(), TopicSettings.defaults());
        runner.run(context -> assertThat(fake.topicChanges).endsWith("alterTopic 2 null"));
    }

    @Test
    void aMistakeFailsTheStartAndNamesTheMethod() {
        assertFails(fake.runner().withBean(TwoPayloads.class), "TwoPayloads.on", "parameters");
        assertFails(fake.runner().withBean(Asynchronous.class), "Asynchronous.on", "void or ConsumeResult");
        assertFails(billing("threads=many"), "Billing.collect", "threads must be a number");
        assertFails(billing("from=yesterday"), "Billing.cache", "startFrom must be");
        assertFails(billing("member="), "Billing.cache", "member is required");
        assertFails(billing("group=refused"), "Billing.collect", "no permission");
    }

    private void assertFails(ApplicationContextRunner runner, String method, String reason) {
        runner.run(context ->
                assertThat(context).getFailure().hasStackTraceContaining(method).hasStackTraceContaining(reason));
        assertThat(fake.running).isEmpty();
    }

    @Test
    void aTransactionNeedsAChecker() {
        fake.runner().run(context -> {
            RaftMqTemplate template = context.getBean(RaftMqTemplate.class);
            Message message = template.message("orders", "text").build();
            assertThatThrownBy(() -> template.sendInTransaction("shop", message, local -> TransactionDecision.COMMIT))
                    .hasMessageContaining("group shop has no checker");
        });
    }
}
