package io.raftmq.client.admin;

import io.raftmq.client.FailureCode;
import io.raftmq.client.LiteTopicDescription;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.net.Blocking;
import io.raftmq.client.routing.LeaderCalls;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.KeyedPartition;
import io.raftmq.client.wire.LiteTopics;
import io.raftmq.client.wire.proto.DescribeLiteRequest;
import io.raftmq.client.wire.proto.DescribeLiteResponse;
import io.raftmq.client.wire.proto.LiteSettings;
import java.time.Duration;

/** Locates and describes single lite topics. Thread-safe. */
record LiteCalls(TopicCalls topics, GroupCalls groups, LeaderCalls leaders, Duration patience) {
    LiteTopicDescription describe(String group, String name) {
        TopicPartition home = home(group, name);
        DescribeLiteRequest.Builder request = DescribeLiteRequest.newBuilder()
                .setGroup(group)
                .setPartition(home.partition())
                .setLiteTopic(name);
        DescribeLiteResponse found = Blocking.await(leaders.call(new LeaderCalls.Ask<>(
                        home.topic(),
                        home.partition(),
                        ApiKey.DESCRIBE_LITE,
                        uid -> request.setTopicUid(uid).build(),
                        Duration.ZERO,
                        patience,
                        () -> true)))
                .header();
        return new LiteTopicDescription(
                name,
                home,
                found.getOffset(),
                found.getEndOffset(),
                found.getMessages(),
                found.getWaiting(),
                found.getOutstanding(),
                found.getSubscribersList());
    }

    /** A binding proves that all nodes know lite topics. An older one would take the reset of one for that of the whole group. */
    TopicPartition home(String group, String name) {
        String problem = LiteTopics.problem(name);
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
        LiteSettings binding = groups.find(group)
                .orElseThrow(() -> new RaftMqException(
                        FailureCode.UNKNOWN_GROUP, false, false, "there is no consumer group " + group))
                .getSettings()
                .getLite();
        String topic = binding.getBindTopic();
        if (topic.isEmpty() || binding.getWildcard()) {
            throw new RaftMqException(
                    FailureCode.WRONG_GROUP_MODE,
                    false,
                    false,
                    "group " + group
                            + " does not subscribe to single lite topics, so it has only one position in each partition");
        }
        return new TopicPartition(
                topic, KeyedPartition.of(name, topics.info(topic).getFirstPartitions()));
    }
}
