package io.raftmq.broker.access;

import io.raftmq.client.wire.SystemTopic;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.NameSet;
import io.raftmq.meta.model.User;
import java.util.Optional;
import java.util.function.Function;

/**
 * What somebody may do, as of one state of the users. Immutable.
 *
 * @param isNode whether he holds the cluster's key
 * @param isAdministrator whether he may do everything that is not between nodes alone
 * @param isObserver whether the user may make every request that only returns figures and names
 * @param registered finds a consumer group by its name
 */
public record Rights(
        String user,
        boolean isNode,
        boolean isAdministrator,
        boolean isObserver,
        NameSet send,
        NameSet receive,
        NameSet groups,
        Function<String, Optional<ConsumerGroup>> registered) {

    /** RocketMQ clients with tracing on send to it, whatever else they do. */
    private static final String TRACE_TOPIC = "RMQ_SYS_TRACE_TOPIC";

    static Rights ofNode(String name) {
        return new Rights(name, true, true, false, NameSet.NONE, NameSet.NONE, NameSet.NONE, group -> Optional.empty());
    }

    static Rights of(User user, MetadataImage image) {
        return new Rights(
                user.name(),
                false,
                user.administrator(),
                user.observer(),
                user.send(),
                user.receive(),
                user.groups(),
                image::group);
    }

    public boolean maySendTo(String topic) {
        return isAdministrator || send.contains(topic, isOfOwnGroup(topic) || topic.equals(TRACE_TOPIC));
    }

    public boolean mayReceiveFrom(String topic) {
        return isAdministrator || receive.contains(topic, isOfOwnGroup(topic) && mayReadOriginals(topic));
    }

    /** An exception for a group's dead-letter topic also covers the dead letters that stay in their original topics. */
    public boolean isDeniedDeadLettersOf(String group) {
        return !isAdministrator && !receive.contains(SystemTopic.DEAD.of(group), true);
    }

    /** A node copies other protocols' dead letters to a group's dead-letter topic, which must not open them to more users. */
    private boolean mayReadOriginals(String topic) {
        return !SystemTopic.DEAD.matches(topic)
                || registered
                        .apply(SystemTopic.DEAD.group(topic))
                        .filter(group -> !group.classic() || group.takenOver())
                        .stream()
                        .flatMap(group -> group.deadLetterTopics().stream())
                        .allMatch(original -> receive.contains(original, isOfOwnGroup(original)));
    }

    private boolean isOfOwnGroup(String topic) {
        String group = SystemTopic.groupOf(topic);
        return group != null && SystemTopic.holdsCopies(topic) && groups.contains(group);
    }

    public boolean mayBe(String group) {
        return isAdministrator || groups.contains(group);
    }

    /** Whether he is told of the topic. */
    public boolean maySee(String topic) {
        return maySendTo(topic) || mayReceiveFrom(topic);
    }
}
