package io.raftmq.broker.access;

import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.NameSet;
import io.raftmq.meta.model.User;
import java.util.Set;
import java.util.function.Predicate;

/**
 * What somebody may do, as of one state of the metadata. Immutable.
 *
 * @param isNode whether he holds the cluster's key
 * @param isAdministrator whether he may do everything that is not between nodes alone
 * @param isObserver whether the user may make every request that only returns figures and names
 * @param image tells which topics the copies in a retry or dead-letter topic are from
 */
public record Rights(
        String user,
        boolean isNode,
        boolean isAdministrator,
        boolean isObserver,
        NameSet send,
        NameSet receive,
        NameSet groups,
        MetadataImage image) {

    static Rights ofNode(String name) {
        return new Rights(name, true, true, false, NameSet.NONE, NameSet.NONE, NameSet.NONE, MetadataImage.EMPTY);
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
                image);
    }

    public boolean maySendTo(String topic) {
        return isAdministrator || send.contains(topic, isOfOwnGroup(topic) || topic.equals(CopyAccess.TRACE_TOPIC));
    }

    /** Whether the user may subscribe to the topic and use its offsets. A group's members need that for its retry topic, whatever it holds. */
    public boolean mayReceiveFrom(String topic) {
        return (SystemTopic.RETRY.matches(topic) && isOfOwnGroup(topic) && receive.contains(topic, true))
                || mayRead(topic);
    }

    /** Whether the user may see every message in the topic. See {@link CopyAccess}. */
    public boolean mayRead(String topic) {
        return isAdministrator
                || (CopyAccess.holdsCopies(topic)
                        ? CopyAccess.hidden(this, topic).isEmpty()
                        : receive.contains(topic));
    }

    /** The copies that a group's member must not get from its retry topic, if it may not read all of them. */
    public Predicate<MessageRecord> withheldFrom(String retryTopic) {
        Set<String> hidden = CopyAccess.hidden(this, retryTopic);
        return copy -> {
            String origin = DeniedOrigins.claimedBy(copy);
            return hidden.contains(origin) || !receive.contains(origin, true);
        };
    }

    /** An exception for a group's dead-letter topic also covers the dead letters that stay in their original topics. */
    public boolean isDeniedDeadLettersOf(String group) {
        return !isAdministrator && !receive.contains(SystemTopic.DEAD.of(group), true);
    }

    boolean isOfOwnGroup(String topic) {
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
