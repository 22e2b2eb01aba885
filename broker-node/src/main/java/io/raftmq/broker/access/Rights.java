package io.raftmq.broker.access;

import io.raftmq.meta.model.NameSet;
import io.raftmq.meta.model.User;
import java.util.List;

/**
 * What somebody may do, as of one state of the users. Immutable.
 *
 * @param isNode whether he holds the cluster's key
 * @param isAdministrator whether he may do everything that is not between nodes alone
 * @param isObserver whether the user may make every {@link Observation}
 */
public record Rights(
        String user,
        boolean isNode,
        boolean isAdministrator,
        boolean isObserver,
        NameSet send,
        NameSet receive,
        NameSet groups) {

    /** RocketMQ clients with tracing on send to it, whatever else they do. */
    private static final String TRACE_TOPIC = "RMQ_SYS_TRACE_TOPIC";

    /** Followed by a group's name, these are the topics for its retries and dead letters. */
    private static final List<String> GROUP_TOPIC_PREFIXES = List.of("%RETRY%", "%DEAD%");

    static Rights ofNode(String name) {
        return new Rights(name, true, true, false, NameSet.NONE, NameSet.NONE, NameSet.NONE);
    }

    static Rights of(User user) {
        return new Rights(
                user.name(), false, user.administrator(), user.observer(), user.send(), user.receive(), user.groups());
    }

    public boolean maySendTo(String topic) {
        return isAdministrator || send.contains(topic) || isOfOwnGroup(topic) || topic.equals(TRACE_TOPIC);
    }

    public boolean mayReceiveFrom(String topic) {
        return isAdministrator || receive.contains(topic) || isOfOwnGroup(topic);
    }

    private boolean isOfOwnGroup(String topic) {
        for (String prefix : GROUP_TOPIC_PREFIXES) {
            if (topic.startsWith(prefix)) {
                return groups.contains(topic.substring(prefix.length()));
            }
        }
        return false;
    }

    public boolean mayBe(String group) {
        return isAdministrator || groups.contains(group);
    }

    /** Whether he is told of the topic. */
    public boolean maySee(String topic) {
        return maySendTo(topic) || mayReceiveFrom(topic);
    }
}
