package io.raftmq.broker.filter;

import io.raftmq.client.wire.MessageHeads;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.MessageTraits;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A stored message as filters see it: its fields have the names that RocketMQ gives them, and hide user properties of those names. */
public abstract class StoredProperties implements Properties {
    public static final String PRIORITY = "_SYS_MSG_PRIORITY_";

    protected abstract List<String> keys();

    protected abstract @Nullable String messageGroup();

    protected abstract @Nullable String uniqueId();

    protected abstract int priority();

    protected abstract @Nullable String userProperty(String name);

    @Override
    public final @Nullable String property(String name) {
        return switch (name) {
            case TAGS -> tag();
            case KEYS -> joined(keys());
            case "__SHARDINGKEY" -> orUserProperty(messageGroup(), name);
            case "UNIQ_KEY" -> orUserProperty(uniqueId(), name);
            case PRIORITY -> priorityText();
            default -> userProperty(name);
        };
    }

    private @Nullable String orUserProperty(@Nullable String field, String name) {
        return field != null ? field : userProperty(name);
    }

    /** A classic producer's own text may be 0, or above the highest priority. */
    private @Nullable String priorityText() {
        int priority = priority();
        String sent = userProperty(PRIORITY);
        return priority == 0 || (priority == MessageTraits.MAX_PRIORITY && sent != null)
                ? sent
                : Integer.toString(priority);
    }

    private static @Nullable String joined(List<String> keys) {
        return keys.isEmpty() ? null : String.join(" ", keys);
    }

    /** A view of the current message of a batch. */
    public static Properties of(MessageHeads message) {
        return new StoredProperties() {
            @Override
            public @Nullable String tag() {
                return message.tag();
            }

            @Override
            protected List<String> keys() {
                return message.keys();
            }

            @Override
            protected @Nullable String messageGroup() {
                return message.messageGroup();
            }

            @Override
            protected @Nullable String uniqueId() {
                return message.uniqueId();
            }

            @Override
            protected @Nullable String userProperty(String name) {
                return message.property(name);
            }

            @Override
            protected int priority() {
                return message.priority();
            }
        };
    }

    public static Properties of(MessageRecord message) {
        return new StoredProperties() {
            @Override
            public @Nullable String tag() {
                return message.tag();
            }

            @Override
            protected List<String> keys() {
                return message.keys();
            }

            @Override
            protected @Nullable String messageGroup() {
                return message.messageGroup();
            }

            @Override
            protected @Nullable String uniqueId() {
                return message.uniqueId();
            }

            @Override
            protected @Nullable String userProperty(String name) {
                return message.properties().get(name);
            }

            @Override
            protected int priority() {
                return message.priority();
            }
        };
    }
}
