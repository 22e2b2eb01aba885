package io.raftmq.broker.gateway.grpc.codec;

import io.raftmq.broker.filter.BadFilterException;
import io.raftmq.broker.filter.RocketMqFilters;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.broker.gateway.grpc.proto.FilterExpression;
import io.raftmq.broker.gateway.grpc.proto.FilterType;
import io.raftmq.broker.gateway.grpc.proto.Resource;
import io.raftmq.client.wire.LiteTopics;
import io.raftmq.client.wire.Printable;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.meta.record.FeatureLevel;

/** Checks the names and filters in a request. */
public final class Names {
    private static final int MAX_CHARS = SystemTopic.MAX_NAME_CHARS;

    private Names() {}

    public static String topic(String topic) {
        return checked(topic, SystemTopic.maxChars(topic), "topic", Code.ILLEGAL_TOPIC);
    }

    public static String group(String group) {
        return checked(group, MAX_CHARS, "consumer group", Code.ILLEGAL_CONSUMER_GROUP);
    }

    public static void checkLiteTopic(String name) {
        String problem = LiteTopics.problem(name);
        if (problem != null) {
            throw new StatusException(
                    Code.ILLEGAL_LITE_TOPIC, StatusException.quote(name) + " is not valid: " + problem);
        }
    }

    /** A checked name for a response, without whatever else the client put into it. */
    public static Resource echo(Resource topic) {
        if (topic.getResourceNamespace().length() > MAX_CHARS) {
            throw new StatusException(Code.ILLEGAL_TOPIC, "a namespace has at most " + MAX_CHARS + " characters");
        }
        return Resource.newBuilder()
                .setResourceNamespace(topic.getResourceNamespace())
                .setName(topic.getName())
                .build();
    }

    private static String checked(String name, int maxChars, String what, Code code) {
        boolean valid = !name.isEmpty() && name.length() <= maxChars;
        for (int i = 0; valid && i < name.length(); i++) {
            char c = name.charAt(i);
            valid = (c < 128 && Character.isLetterOrDigit(c)) || "_-.%|".indexOf(c) >= 0;
        }
        if (!valid) {
            throw new StatusException(
                    code,
                    StatusException.quote(name) + " is not a " + what + " name: use 1 to " + MAX_CHARS
                            + " letters, digits or _-.%|");
        }
        return name;
    }

    /** The native form of a filter. While all members must subscribe alike, it is the text that older nodes make of it. */
    public static String filter(FilterExpression filter, int featureLevel) {
        if (filter.getType() == FilterType.UNRECOGNIZED) {
            throw new StatusException(Code.ILLEGAL_FILTER_EXPRESSION, "a filter must have the type TAG or SQL");
        }
        try {
            if (filter.getType() != FilterType.SQL) {
                return RocketMqFilters.ofTags(filter.getExpression());
            }
            return featureLevel < FeatureLevel.MEMBER_SUBSCRIPTIONS
                    ? RocketMqFilters.ofSqlAsWritten(filter.getExpression())
                    : RocketMqFilters.ofSql(filter.getExpression());
        } catch (BadFilterException e) {
            throw new StatusException(
                    Code.ILLEGAL_FILTER_EXPRESSION,
                    "the filter is not valid: " + Printable.line(String.valueOf(e.getMessage())));
        }
    }
}
