package io.raftmq.broker.gateway.remoting.codec;

import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where a group read a message. With a standby site, pulled messages carry it as a property: a client that makes a retry or a dead
 * letter itself copies the properties, but names neither the original's queue nor its offset.
 */
public record PulledFrom(long topicUid, int partition, long offset) {
    static final String PROPERTY = "raftmq.pulled-from";

    private static final Pattern VALUE = Pattern.compile("(\\d{1,18})/(\\d{1,9})/(\\d{1,18})/(.+)");

    public Map<String, String> asProperty(String group) {
        return Map.of(PROPERTY, topicUid + "/" + partition + "/" + offset + "/" + group);
    }

    /** Empty unless the properties are those of a message that this group pulled. */
    public static Optional<PulledFrom> read(Map<String, String> properties, String group) {
        Matcher value = VALUE.matcher(properties.getOrDefault(PROPERTY, ""));
        return value.matches() && value.group(4).equals(group)
                ? Optional.of(new PulledFrom(
                        Long.parseLong(value.group(1)),
                        Integer.parseInt(value.group(2)),
                        Long.parseLong(value.group(3))))
                : Optional.empty();
    }
}
