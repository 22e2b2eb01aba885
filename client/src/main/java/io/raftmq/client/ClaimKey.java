package io.raftmq.client;

/**
 * Identifies a claim: a key within a consumer group and a topic. Different groups claim the same key independently. A
 * key's claim is always stored in the same partition of the topic, and is replicated with it.
 *
 * @param topic an existing topic
 * @param group a valid group name, of at most 127 characters; the group need not have consumers
 * @param key a non-empty key of at most 1,024 bytes
 */
public record ClaimKey(String topic, String group, String key) {
    public ClaimKey {
        Checks.topic(topic);
        Checks.name(group, "group");
        Checks.require(!key.isEmpty(), "key must not be empty");
        Checks.utf8AtMost(key, 1_024, "key");
    }

    @Override
    public String toString() {
        return "ClaimKey[topic=" + topic + ", group=" + group + ", key=" + Escapes.line(key) + "]";
    }
}
