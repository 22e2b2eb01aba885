package io.raftmq.rocketmq.grpc;

import io.raftmq.client.Admin;
import io.raftmq.client.PendingTimer;
import io.raftmq.client.TopicPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;

/** If a send-back fails, the classic client sends the retry itself, with a delay of 10 s to 2 h that ignores the listener's choice. */
public final class ClassicRetries {
    private ClassicRetries() {}

    /** Returns the time until the group's last pending retry is due, or zero if it has none. */
    public static Duration remainingDelay(Admin admin, String group) {
        String topic = "%RETRY%" + group;
        return admin.describeTopic(topic).stream()
                .flatMap(description -> description.partitions().stream())
                .flatMap(each -> admin.timers(new TopicPartition(topic, each.partition()), null, 1_000).stream())
                .map(PendingTimer::deliverAt)
                .map(due -> Duration.between(Instant.now(), due))
                .filter(delay -> !delay.isNegative())
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }
}
