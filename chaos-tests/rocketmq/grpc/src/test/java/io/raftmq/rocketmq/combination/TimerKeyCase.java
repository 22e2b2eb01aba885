package io.raftmq.rocketmq.combination;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.GroupLedger.Part;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageConst;

/** Pending timers are still found by their keys, and those that were cancelled or replaced do not return. */
final class TimerKeyCase extends SurvivalCase {
    private static final Duration FAR = Duration.ofHours(1);

    private String uniqueKey;

    TimerKeyCase() {
        super("timers", 2);
    }

    @Override
    void prepare() throws Exception {
        admin().createTopic(name, partitions, TopicSettings.defaults());
        for (String key : List.of("paid-before", "moved-before", "paid-after", "moved-after", "by-admin")) {
            schedule(key, "first " + key, FAR);
        }
        uniqueKey = schedule("by-id", "first by-id", FAR);
        cancel("raftmq.cancel-timer", "paid-before");
        schedule("moved-before", "second moved-before", Duration.ofSeconds(40));
        assertThat(pending()).isEqualTo(5);
    }

    @Override
    void verify() throws Exception {
        assertThat(admin().cancelTimers(name, "paid-before")).isZero();
        assertThat(admin().cancelTimers(name, "by-admin")).isOne();
        cancel("raftmq.cancel-timer", "paid-after");
        cancel(MessageConst.PROPERTY_TIMER_DEL_UNIQKEY, uniqueKey);
        schedule("moved-after", "second moved-after", Duration.ofSeconds(1));
        assertThat(take(consumer(), 2)).containsExactlyInAnyOrder("second moved-before", "second moved-after");
        assertThat(pending()).isZero();
        awaitLedger(Part.ACKNOWLEDGED, 2, 0);
    }

    private String schedule(String key, String body, Duration delay) throws Exception {
        Message message = message(body);
        message.putUserProperty("raftmq.timer-key", key);
        message.setDelayTimeMs(delay.toMillis());
        return site.classicClient().send(message).getMsgId();
    }

    private void cancel(String property, String key) throws Exception {
        Message message = message("cancellation");
        MessageAccessor.putProperty(message, property, key);
        message.setDelayTimeMs(FAR.toMillis());
        send(message);
    }

    private int pending() {
        return IntStream.range(0, partitions)
                .map(partition -> admin().timers(new TopicPartition(name, partition), null, 100)
                        .size())
                .sum();
    }
}
