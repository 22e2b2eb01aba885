package io.raftmq.rocketmq.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.example.spring.ClientTimeouts;
import io.raftmq.rocketmq.Broker;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.MessageConst;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.spring.annotation.RocketMQMessageListener;
import org.apache.rocketmq.spring.annotation.RocketMQTransactionListener;
import org.apache.rocketmq.spring.core.RocketMQListener;
import org.apache.rocketmq.spring.core.RocketMQLocalTransactionListener;
import org.apache.rocketmq.spring.core.RocketMQLocalTransactionState;
import org.apache.rocketmq.spring.core.RocketMQTemplate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.messaging.Message;
import org.springframework.messaging.support.MessageBuilder;

/** The starter's failure paths, which the example does not take. */
@Execution(ExecutionMode.CONCURRENT)
class StarterTest {
    private static final String RUN = Long.toString(System.currentTimeMillis(), 36);

    private static ConfigurableApplicationContext application;
    private static RocketMQTemplate template;

    @BeforeAll
    static void start() {
        application = SpringApplication.run(
                Application.class,
                "--rocketmq.name-server=" + Broker.shared().nameServers(),
                "--rocketmq.producer.group=starter-" + RUN,
                "--run=" + RUN);
        template = application.getBean(RocketMQTemplate.class);
    }

    @AfterAll
    static void stop() {
        if (application != null) {
            application.close();
        }
    }

    @Test
    void aMessageIsRetriedUntilTheListenerStopsThrowing() throws Exception {
        String topic = "payments-" + RUN;
        String id = template.syncSend(topic + ":card", "payment").getMsgId();

        BlockingQueue<MessageExt> attempts = application.getBean(FailsTwice.class).attempts;
        List<MessageExt> received = List.of(next(attempts), next(attempts), next(attempts));

        assertThat(received).extracting(MessageExt::getReconsumeTimes).containsExactly(0, 1, 2);
        assertThat(received).allSatisfy(message -> {
            assertThat(message.getMsgId()).isEqualTo(id);
            assertThat(message.getTopic()).isEqualTo(topic);
            assertThat(message.getTags()).isEqualTo("card");
            assertThat(new String(message.getBody(), UTF_8)).isEqualTo("payment");
        });
    }

    @Test
    void anUndecidedTransactionIsCommittedByTheCheck() throws Exception {
        template.sendMessageInTransaction(
                "refunds-" + RUN,
                MessageBuilder.withPayload("refund")
                        .setHeader("refundId", "r-7")
                        .setHeader(MessageConst.PROPERTY_CHECK_IMMUNITY_TIME_IN_SECONDS, "2")
                        .build(),
                null);

        assertThat(next(application.getBean(Refunds.class).received)).isEqualTo("refund");
        assertThat(application.getBean(Undecided.class).checked).contains("r-7");
    }

    private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        T next = queue.poll(2, TimeUnit.MINUTES);
        assertThat(next).as("a message within 2 minutes").isNotNull();
        return next;
    }

    @EnableAutoConfiguration
    @Import({ClientTimeouts.class, FrequentHeartbeats.class, FailsTwice.class, Refunds.class, Undecided.class})
    static class Application {}

    /** A broker learns from a heartbeat which producer it can ask about a transaction. The default interval is 30 s. */
    static class FrequentHeartbeats implements BeanPostProcessor {
        @Override
        public Object postProcessBeforeInitialization(Object bean, String name) {
            if (bean instanceof DefaultMQProducer producer) {
                producer.setHeartbeatBrokerInterval(500);
            }
            return bean;
        }
    }

    @RocketMQMessageListener(
            topic = "payments-${run}",
            consumerGroup = "payments-${run}",
            delayLevelWhenNextConsume = 1)
    static class FailsTwice implements RocketMQListener<MessageExt> {
        final BlockingQueue<MessageExt> attempts = new LinkedBlockingQueue<>();

        @Override
        public void onMessage(MessageExt message) {
            attempts.add(message);
            if (message.getReconsumeTimes() < 2) {
                throw new IllegalStateException("this attempt is meant to fail");
            }
        }
    }

    @RocketMQMessageListener(topic = "refunds-${run}", consumerGroup = "refunds-${run}")
    static class Refunds implements RocketMQListener<String> {
        final BlockingQueue<String> received = new LinkedBlockingQueue<>();

        @Override
        public void onMessage(String refund) {
            received.add(refund);
        }
    }

    @RocketMQTransactionListener
    static class Undecided implements RocketMQLocalTransactionListener {
        final BlockingQueue<Object> checked = new LinkedBlockingQueue<>();

        @Override
        public RocketMQLocalTransactionState executeLocalTransaction(Message message, Object argument) {
            return RocketMQLocalTransactionState.UNKNOWN;
        }

        @Override
        public RocketMQLocalTransactionState checkLocalTransaction(Message message) {
            checked.add(message.getHeaders().get("refundId"));
            return RocketMQLocalTransactionState.COMMIT;
        }
    }
}
