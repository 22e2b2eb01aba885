package io.raftmq.broker.tool.migrate;

import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.client.TopicDescription;
import io.raftmq.client.cli.support.Migration;
import io.raftmq.meta.model.TopicConfig;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Applies the mirror's options and the topic's size limit for one {@link Copier}.
 *
 * @param subject what it copies, for messages
 */
record CopyRules(
        String subject, Target target, TopicDescription topic, Migration.MirrorOptions options, Consumer<String> warn) {
    private static final int MAX_BATCH_BYTES = 512 << 10;

    int batchBytes() {
        long limit = Math.min(
                MAX_BATCH_BYTES, Objects.requireNonNullElse(topic.settings().maxMessageBytes(), MAX_BATCH_BYTES));
        return (int) (options.bytesPerSecond() > 0 ? Math.min(limit, options.bytesPerSecond() / 4) : limit);
    }

    /** @throws MigrationException unless losses are accepted */
    void lose(String why) {
        if (!options.acceptLoss()) {
            throw new MigrationException(why + ". To continue regardless, run the mirror once with --topic "
                    + TopicNames.toClient(topic.name()) + " --accept-loss --until-caught-up");
        }
        warn.accept(subject + " continues because of --accept-loss: " + why);
    }

    /** RocketMQ has acknowledged the message, so the topic must take it. The step is repeated until the leader knows the new limit. */
    void raiseSizeLimit(int bytes) {
        if (target.allowLargestMessages(topic.name())) {
            warn.accept(subject + " has a message of " + bytes + " bytes, so the topic's limit was raised to "
                    + TopicConfig.LARGEST_MAX_MESSAGE_BYTES);
        }
    }
}
