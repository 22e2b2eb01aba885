package io.raftmq.client;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Options for a {@link SimpleConsumer}. Immutable.
 *
 * @param group the consumer group
 * @param subscriptions the filter for each topic, where {@code *} matches every message
 * @param startFrom where a new group starts; default latest
 * @param revision the application's version number for its subscriptions; default 0. Raise it to stop the
 *     older members of a running group. Members with a lower revision can finish their messages, but their receives
 *     fail with STALE_SUBSCRIPTION
 * @param interceptors the interceptors, which see each message; default none
 * @param retryDelayAfterTimeout whether a message whose lease expires also waits for the group's retry backoff; default
 *     true. With false it is visible as soon as the lease expires, as in RocketMQ. It costs an attempt either way.
 *     Brokers that predate this option always add the backoff
 */
public record SimpleConsumerOptions(
        String group,
        Map<String, String> subscriptions,
        StartFrom startFrom,
        long revision,
        List<ConsumerInterceptor> interceptors,
        boolean retryDelayAfterTimeout) {

    /** Creates options with {@code retryDelayAfterTimeout} set to true. */
    public SimpleConsumerOptions(
            String group,
            Map<String, String> subscriptions,
            StartFrom startFrom,
            long revision,
            List<ConsumerInterceptor> interceptors) {
        this(group, subscriptions, startFrom, revision, interceptors, true);
    }

    public SimpleConsumerOptions {
        interceptors = List.copyOf(interceptors);
        Checks.name(group, "group");
        Checks.startFrom(startFrom);
        subscriptions = Map.copyOf(subscriptions);
        Checks.require(!subscriptions.isEmpty(), "subscribe to at least one topic");
        subscriptions.keySet().forEach(Checks::topic);
        Checks.require(revision >= 0, "the revision must not be negative");
    }

    public static Builder builder(String group) {
        return new Builder(group);
    }

    /** Builds {@link SimpleConsumerOptions}, which documents each option. Not thread-safe. */
    public static final class Builder {
        private final String group;
        private final Map<String, String> subscriptions = new LinkedHashMap<>();
        private StartFrom startFrom = StartFrom.latest();
        private long revision;
        private boolean retryDelayAfterTimeout = true;
        private final List<ConsumerInterceptor> interceptors = new ArrayList<>();

        private Builder(String group) {
            this.group = group;
        }

        /** Subscribes to all messages of a topic. */
        public Builder subscribe(String topic) {
            return subscribe(topic, "*");
        }

        /** Subscribes to a topic with a filter in the form of {@link Filter#text()}. */
        public Builder subscribe(String topic, String filter) {
            Checks.subscribe(subscriptions, topic, filter);
            return this;
        }

        /** Subscribes to a topic with a filter. */
        public Builder subscribe(String topic, Filter filter) {
            return subscribe(topic, Checks.notNull(filter, "filter").text());
        }

        public Builder startFrom(StartFrom value) {
            startFrom = value;
            return this;
        }

        public Builder revision(long value) {
            revision = value;
            return this;
        }

        public Builder retryDelayAfterTimeout(boolean value) {
            retryDelayAfterTimeout = value;
            return this;
        }

        /** Adds an interceptor, which is nested inside those added earlier. */
        public Builder intercept(ConsumerInterceptor value) {
            interceptors.add(Checks.notNull(value, "interceptor"));
            return this;
        }

        /**
         * Builds the options.
         *
         * @throws IllegalArgumentException if a value is out of range; the message names the option
         */
        public SimpleConsumerOptions build() {
            return new SimpleConsumerOptions(
                    group, subscriptions, startFrom, revision, interceptors, retryDelayAfterTimeout);
        }
    }
}
