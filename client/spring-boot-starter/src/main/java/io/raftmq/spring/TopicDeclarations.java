package io.raftmq.spring;

import io.raftmq.client.FailureCode;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.TopicDescription;
import io.raftmq.client.TopicSettings;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.util.ReflectionUtils;

/** Creates the topics of the {@link RaftMqTopic} beans. */
final class TopicDeclarations implements SmartInitializingSingleton {
    private static final Logger LOG = LoggerFactory.getLogger(TopicDeclarations.class);

    private final RaftMqClient client;
    private final ObjectProvider<RaftMqTopic> topics;

    TopicDeclarations(RaftMqClient client, ObjectProvider<RaftMqTopic> topics) {
        this.client = client;
        this.topics = topics;
    }

    @Override
    public void afterSingletonsInstantiated() {
        for (RaftMqTopic topic : topics) {
            try {
                client.admin()
                        .describeTopic(topic.name())
                        .ifPresentOrElse(existing -> update(topic, existing), () -> create(topic));
            } catch (RuntimeException e) {
                throw new IllegalStateException("topic " + topic.name() + " cannot be declared: " + e.getMessage(), e);
            }
        }
    }

    private void create(RaftMqTopic topic) {
        try {
            client.admin().createTopic(topic.name(), topic.partitions(), topic.settings());
        } catch (RaftMqException e) {
            if (e.code() != FailureCode.TOPIC_EXISTS) { // another instance may be starting too
                throw e;
            }
            update(topic, client.admin().describeTopic(topic.name()).orElseThrow(() -> e));
        }
    }

    private void update(RaftMqTopic topic, TopicDescription existing) {
        int partitions = existing.partitions().size();
        if (partitions < topic.partitions()) {
            client.admin().alterTopic(topic.name(), topic.partitions(), TopicSettings.defaults());
            LOG.info("topic {} has grown from {} to {} partitions", topic.name(), partitions, topic.partitions());
        } else {
            warnIfDifferent(topic, "partitions", topic.partitions(), partitions);
        }
        for (RecordComponent setting : TopicSettings.class.getRecordComponents()) {
            warnIfDifferent(
                    topic,
                    setting.getName(),
                    ReflectionUtils.invokeMethod(setting.getAccessor(), topic.settings()),
                    ReflectionUtils.invokeMethod(setting.getAccessor(), existing.settings()));
        }
    }

    private static void warnIfDifferent(
            RaftMqTopic topic, String setting, @Nullable Object declared, @Nullable Object actual) {
        boolean bothOff = actual == null && setting.equals("localRetention") && Duration.ZERO.equals(declared);
        if (declared != null && !bothOff && !declared.equals(actual)) {
            LOG.warn(
                    "topic {} exists and keeps its {} of {}, although its bean declares {}",
                    topic.name(),
                    setting,
                    actual,
                    declared);
        }
    }
}
