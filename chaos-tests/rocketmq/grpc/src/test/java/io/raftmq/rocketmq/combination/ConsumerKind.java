package io.raftmq.rocketmq.combination;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftmq.client.ConsumeResult;
import io.raftmq.client.PushConsumer;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.PushMode;
import io.raftmq.rocketmq.delivery.Library;
import io.raftmq.rocketmq.delivery.Member;
import io.raftmq.rocketmq.delivery.Site;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;

/** The consumers of the delivery contract, and two that keep order by owning queues. */
enum ConsumerKind {
    NATIVE,
    CLASSIC,
    GRPC,
    HTTP,
    /** A native push consumer that commits offsets. */
    QUEUE_BOUND,
    /** A classic push consumer with an orderly listener. */
    ORDERLY;

    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    boolean supports(Feature feature) {
        return switch (feature) {
            case CANARY -> this != QUEUE_BOUND;
            case LITE -> this == GRPC;
            default -> true;
        };
    }

    boolean isNative() {
        return this == NATIVE || this == QUEUE_BOUND;
    }

    boolean isClassic() {
        return this == CLASSIC || this == ORDERLY;
    }

    boolean commitsOffsets() {
        return isClassic() || this == QUEUE_BOUND;
    }

    AutoCloseable start(Site site, Member member, Random random) throws Exception {
        return switch (this) {
            case QUEUE_BOUND -> startQueueBound(site, member, random);
            case ORDERLY -> startOrderly(site, member);
            default -> Library.valueOf(name()).start(site, member);
        };
    }

    private static AutoCloseable startQueueBound(Site site, Member member, Random random) {
        var options = PushConsumerOptions.builder(member.group().name())
                .mode(PushMode.QUEUE_BOUND)
                .threads(2)
                .maxPendingMessages(Plan.pick(List.of(1, 2, 1_000), random))
                .attempts(member.group().retries() + 1)
                .retryDelays(List.of(RETRY_DELAY));
        member.subscriptions().forEach(options::subscribe);
        PushConsumer consumer = site.nativeClient()
                .pushConsumer(
                        options.build(),
                        message -> member.listener().test(message.bodyAsString())
                                ? ConsumeResult.SUCCESS
                                : ConsumeResult.RETRY);
        consumer.start();
        return consumer;
    }

    private static AutoCloseable startOrderly(Site site, Member member) throws Exception {
        DefaultMQPushConsumer consumer =
                new DefaultMQPushConsumer(member.group().name());
        consumer.setSuspendCurrentQueueTimeMillis(RETRY_DELAY.toMillis());
        consumer.registerMessageListener((MessageListenerOrderly) (messages, context) ->
                member.listener().test(new String(messages.get(0).getBody(), UTF_8))
                        ? ConsumeOrderlyStatus.SUCCESS
                        : ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT);
        return Library.startWithOwnListener(consumer, site, member);
    }
}
