package io.raftmq.broker.gateway.remoting.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftmq.client.wire.proto.LiteSettings;
import io.raftmq.meta.model.LiteBinding;

/** Translates the attributes of RocketMQ's lite groups. */
public final class LiteAttributes {
    private static final String BIND_TOPIC = "lite.bind.topic";
    private static final String WILDCARD = "lite.sub.wildcard";
    private static final String MODEL = "lite.sub.model";
    private static final String RESET_ON_TAKEOVER = "lite.sub.reset.offset.exclusive";
    private static final String RESET_ON_UNSUBSCRIBE = "lite.sub.reset.offset.unsubscribe";
    private static final String QUOTA = "lite.sub.client.quota";
    private static final String MAX_EVENTS = "lite.sub.client.max.event.cnt";

    private LiteAttributes() {}

    /** Returns false if the attribute is another one. An empty value removes it. */
    static boolean read(ConfigFields fields, String key, String value, LiteSettings.Builder change) {
        switch (key) {
            case BIND_TOPIC -> change.setBindTopic(value);
            case WILDCARD -> {
                fields.require(
                        !value.equalsIgnoreCase("false"),
                        "RocketMQ takes any value of " + key + " for true; remove it with -" + key);
                change.setWildcard(!value.isEmpty());
            }
            case MODEL -> {
                fields.require(value.matches("Shared|Exclusive|"), key + " must be Shared or Exclusive");
                change.setExclusive(value.equals("Exclusive"));
            }
            case RESET_ON_TAKEOVER -> change.setResetOnTakeover(flag(fields, key, value));
            case RESET_ON_UNSUBSCRIBE -> change.setResetOnUnsubscribe(flag(fields, key, value));
            case QUOTA -> change.setQuota(value.isEmpty() ? LiteBinding.DEFAULT_QUOTA : fields.parse(key, value));
            case MAX_EVENTS ->
                fields.require(value.matches("-1|"), key + " must be -1, because RaftMQ queues no events for clients");
            default -> {
                return false;
            }
        }
        return true;
    }

    /** What a RocketMQ broker makes of a group that it has stored. A quota out of range becomes the largest. */
    public static LiteSettings ofStored(JsonNode config) {
        JsonNode attributes = config.path("attributes");
        boolean wildcard = attributes.has(WILDCARD);
        int quota = attributes.path(QUOTA).asInt(LiteBinding.DEFAULT_QUOTA);
        return LiteSettings.newBuilder()
                .setBindTopic(attributes.path(BIND_TOPIC).asText())
                .setWildcard(wildcard)
                .setExclusive(!wildcard && attributes.path(MODEL).asText().equals("Exclusive"))
                .setResetOnTakeover(
                        Boolean.parseBoolean(attributes.path(RESET_ON_TAKEOVER).asText()))
                .setResetOnUnsubscribe(Boolean.parseBoolean(
                        attributes.path(RESET_ON_UNSUBSCRIBE).asText()))
                .setQuota(quota > 0 ? Math.min(quota, LiteBinding.MAX_QUOTA) : LiteBinding.MAX_QUOTA)
                .build();
    }

    private static boolean flag(ConfigFields fields, String key, String value) {
        fields.require(value.matches("(?i)true|false|"), key + " must be true or false");
        return Boolean.parseBoolean(value);
    }

    static void write(LiteBinding lite, ObjectNode config) {
        if (lite.equals(LiteBinding.NONE)) {
            return;
        }
        ObjectNode attributes = config.withObjectProperty("attributes")
                .put(MODEL, lite.exclusive() ? "Exclusive" : "Shared")
                .put(RESET_ON_TAKEOVER, Boolean.toString(lite.resetOnTakeover()))
                .put(RESET_ON_UNSUBSCRIBE, Boolean.toString(lite.resetOnUnsubscribe()))
                .put(QUOTA, Integer.toString(lite.quota()));
        if (lite.isBound()) {
            attributes.put(BIND_TOPIC, lite.topic());
        }
        if (lite.wildcard()) {
            attributes.put(WILDCARD, "true");
        }
    }
}
