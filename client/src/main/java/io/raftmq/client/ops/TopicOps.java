package io.raftmq.client.ops;

import io.raftmq.client.Admin;
import io.raftmq.client.ConfiguredTopic;
import io.raftmq.client.Deletion;
import io.raftmq.client.FailureCode;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicDescription;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.wire.text.Times;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Operations on topics. */
public final class TopicOps {
    public static final int DEFAULT_PARTITIONS = 4;

    /** What a trim deleted, or would delete. */
    public record Trim(Deletion deletion, boolean dryRun) {}

    private TopicOps() {}

    public static ConfiguredTopic describe(Admin admin, String name) {
        return describe(admin, existing(admin, name));
    }

    public static ConfiguredTopic describe(Admin admin, TopicDescription topic) {
        return new ConfiguredTopic(topic, admin.topicSettings(topic.name()));
    }

    public static TopicDescription existing(Admin admin, String name) {
        return admin.describeTopic(name)
                .orElseThrow(() ->
                        new RaftMqException(FailureCode.UNKNOWN_TOPIC, false, false, "there is no topic " + name));
    }

    /** Empty if the topic exists and {@code ifNotExists} allows that. */
    public static Optional<ConfiguredTopic> create(
            Admin admin, String name, int partitions, Map<String, String> settings, boolean ifNotExists) {
        try {
            return Optional.of(admin.createTopicWithSettings(name, partitions, settings));
        } catch (RaftMqException e) {
            if (ifNotExists && e.code() == FailureCode.TOPIC_EXISTS) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /**
     * Plans a trim.
     *
     * @param before as for {@link Position#parse}; {@code latest} empties the topic or partition
     */
    public static Deletion planTrim(
            Admin admin,
            String topic,
            @Nullable Integer partition,
            String before,
            Function<String, Instant> times,
            String naming) {
        if (partition != null && partition < 0) {
            throw new IllegalArgumentException(naming.formatted("partition") + " must not be negative");
        }
        Position position = Position.parse(Times.requireNoMonths(before), partition, times, naming);
        StartFrom start = position.start();
        if (partition == null) {
            return admin.previewTrim(topic, Objects.requireNonNull(start));
        }
        TopicPartition at = new TopicPartition(topic, partition);
        return start == null ? admin.previewTrim(at, position.offset()) : admin.previewTrim(at, start);
    }

    /** Checks that a trim is given either by a position or by a plan alone. */
    public static void checkTrim(boolean plan, boolean before, boolean otherOptions, String naming) {
        if (plan ? before || otherOptions : !before) {
            throw new IllegalArgumentException("give either " + naming.formatted("before") + ", or only the "
                    + naming.formatted("plan") + " of a dry run");
        }
    }

    /** How many replicas a new replication factor would erase; none for a factor below 1, which is refused. */
    public static int erasedReplicas(Admin admin, String name, int replicas) {
        return existing(admin, name).partitions().stream()
                .mapToInt(each -> replicas < 1 ? 0 : Math.max(0, each.replicas().size() - replicas))
                .sum();
    }

    /** How many of a partition's nodes may be down while it stays available. */
    public static int toleratedFailures(int replicas) {
        return (replicas - 1) / 2;
    }
}
