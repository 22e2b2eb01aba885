package io.raftmq.broker.filter;

import io.raftmq.client.wire.MessageKeys;
import java.util.Map;

/** Matches the stored messages that have exactly this message key, or this unique id. */
public record KeyFilter(String key, boolean isUniqueId) implements Filter {
    @Override
    public boolean matches(Properties message) {
        if (!(message instanceof StoredProperties stored)) {
            throw new IllegalArgumentException("only a stored message has separate keys");
        } else if (isUniqueId) {
            return key.equals(stored.uniqueId());
        }
        String further = stored.userProperty(MessageKeys.PROPERTY);
        return MessageKeys.of(stored.keys(), further == null ? Map.of() : Map.of(MessageKeys.PROPERTY, further))
                .contains(key);
    }

    @Override
    public boolean mayMatch(long tagSummary) {
        return true;
    }
}
