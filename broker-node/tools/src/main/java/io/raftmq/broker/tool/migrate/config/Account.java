package io.raftmq.broker.tool.migrate.config;

import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.client.wire.SystemTopic;
import java.util.Map;

/**
 * An account in a RocketMQ ACL file.
 *
 * @param place the file and line
 * @param resources the permissions by RocketMQ's topic name; a group is listed as its retry topic
 */
record Account(
        String place,
        String name,
        String secret,
        boolean admin,
        Permission topicDefault,
        Permission groupDefault,
        Map<String, Permission> resources) {
    record Permission(boolean publish, boolean subscribe) {
        static final Permission DENY = new Permission(false, false);

        /** RocketMQ reads any other spelling as DENY. */
        static Permission parse(String text) {
            return switch (text) {
                case "PUB" -> new Permission(true, false);
                case "SUB" -> new Permission(false, true);
                case "PUB|SUB", "SUB|PUB" -> new Permission(true, true);
                default -> DENY;
            };
        }
    }

    boolean mayBe(String group) {
        return maySubscribe(SystemTopic.RETRY.of(group));
    }

    boolean maySubscribe(String topic) {
        return resources
                .getOrDefault(topic, SystemTopic.RETRY.matches(topic) ? groupDefault : topicDefault)
                .subscribe();
    }

    /** A group's consumers fill its dead-letter topic by sending messages back, and traces need no permission. */
    boolean mayPublish(String topic) {
        if (SystemTopic.RETRY.matches(topic)) {
            return maySubscribe(topic);
        } else if (topic.equals(TopicNames.TRACE)) {
            return !Permission.DENY.equals(resources.get(topic));
        }
        return resources.getOrDefault(topic, topicDefault).publish()
                || (SystemTopic.DLQ.matches(topic) && mayBe(SystemTopic.DLQ.group(topic)));
    }

    /** RocketMQ 4 applies an administrator's permissions and defaults as soon as it lists any topic or group. */
    boolean isUnrestricted() {
        return admin
                && (resources.isEmpty()
                        || (topicDefault.publish()
                                && topicDefault.subscribe()
                                && groupDefault.subscribe()
                                && resources.keySet().stream()
                                        .allMatch(topic -> mayPublish(topic) && maySubscribe(topic))));
    }

    boolean isSameAs(Account other) {
        return other.equals(new Account(other.place, name, secret, admin, topicDefault, groupDefault, resources));
    }

    /** Leaves out the secret. */
    @Override
    public String toString() {
        return place + ": " + name;
    }
}
