package io.raftmq.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Options for a {@link StreamConsumer}. Immutable.
 *
 * @param group the consumer group
 * @param mode how the members divide the partitions; default queue-bound. A group's mode cannot be changed
 * @param subscriptions the filter for each topic, where {@code *} matches every message. Partitions that are added
 *     later are included
 * @param member the stable id under which a broadcast member's offsets are stored, 1 to 255 printable ASCII characters.
 *     The offsets expire after 7 days without a commit. It must be null in other modes, which generate an id
 * @param revision the application's version number for its subscriptions; default 0. When a member with a higher
 *     revision joins, those with lower ones release their partitions
 * @param startFrom where to start in a partition without a committed offset; default latest
 * @param autoCommit the interval of automatic commits during polls, at most 1 h, or zero to disable them; default 5 s
 * @param maxPollInterval the longest time between polls, 1 s to 7 days; default 15 min. After that the consumer logs it
 *     and leaves the group until its next poll, so that others get its partitions. It does not apply to broadcast
 *     groups
 * @param maxPollMessages the maximum number of messages per poll; default 1,000
 * @param fetchBytes the maximum size of one fetch, at most 4 MiB; default 2 MiB. With many partitions, fetches shrink
 *     to share 16 MiB, down to 1 MiB each
 * @param prefetchBytes the amount of unpolled data at which a partition stops fetching; default 4 MiB. A partition
 *     holds at most this plus one response, and more than eight partitions share eight times this amount
 * @param interceptors the interceptors, which see each message; default none
 */
public record StreamConsumerOptions(
        String group,
        StreamMode mode,
        Map<String, String> subscriptions,
        @Nullable String member,
        long revision,
        StartFrom startFrom,
        Duration autoCommit,
        Duration maxPollInterval,
        int maxPollMessages,
        int fetchBytes,
        long prefetchBytes,
        List<ConsumerInterceptor> interceptors) {

    public StreamConsumerOptions {
        interceptors = List.copyOf(interceptors);
        Checks.name(group, "group");
        Checks.startFrom(startFrom);
        Checks.notNull(mode, "mode");
        Checks.member(member);
        subscriptions = Map.copyOf(subscriptions);
        Checks.require(!subscriptions.isEmpty(), "subscribe to at least one topic");
        subscriptions.keySet().forEach(Checks::topic);
        Checks.require(
                (mode == StreamMode.BROADCAST) == (member != null),
                "a member id is required in broadcast mode and not allowed in other modes");
        Checks.require(revision >= 0, "the revision must not be negative");
        Checks.between(autoCommit, Duration.ZERO, Duration.ofHours(1), "autoCommit");
        Checks.between(maxPollInterval, Duration.ofSeconds(1), Duration.ofDays(7), "maxPollInterval");
        Checks.positive(maxPollMessages, "maxPollMessages");
        Checks.between(fetchBytes, 1, 4 << 20, "fetchBytes");
        Checks.positive(prefetchBytes, "prefetchBytes");
    }

    public static Builder builder(String group) {
        return new Builder(group);
    }

    /** Builds {@link StreamConsumerOptions}, which documents each option. Not thread-safe. */
    public static final class Builder {
        private final String group;
        private final Map<String, String> subscriptions = new LinkedHashMap<>();
        private StreamMode mode = StreamMode.QUEUE_BOUND;
        private @Nullable String member;
        private long revision;
        private StartFrom startFrom = StartFrom.latest();
        private Duration autoCommit = Duration.ofSeconds(5);
        private Duration maxPollInterval = Duration.ofMinutes(15);
        private int maxPollMessages = 1_000;
        private int fetchBytes = 2 << 20;
        private long prefetchBytes = 4 << 20;
        private final List<ConsumerInterceptor> interceptors = new ArrayList<>();

        private Builder(String group) {
            this.group = group;
        }

        /** Subscribes to all messages of a topic. */
        public Builder subscribe(String topic) {
            return subscribe(topic, Filter.all());
        }

        /** Subscribes to a topic with a filter. */
        public Builder subscribe(String topic, Filter filter) {
            Checks.subscribe(
                    subscriptions, topic, Checks.notNull(filter, "filter").text());
            return this;
        }

        public Builder mode(StreamMode value) {
            mode = value;
            return this;
        }

        /** Selects broadcast mode, and stores this member's offsets under {@code stableMember}. */
        public Builder broadcast(String stableMember) {
            mode = StreamMode.BROADCAST;
            member = stableMember;
            return this;
        }

        public Builder revision(long value) {
            revision = value;
            return this;
        }

        public Builder startFrom(StartFrom value) {
            startFrom = value;
            return this;
        }

        public Builder autoCommit(Duration value) {
            autoCommit = value;
            return this;
        }

        public Builder maxPollInterval(Duration value) {
            maxPollInterval = value;
            return this;
        }

        public Builder maxPollMessages(int value) {
            maxPollMessages = value;
            return this;
        }

        public Builder fetchBytes(int value) {
            fetchBytes = value;
            return this;
        }

        public Builder prefetchBytes(long value) {
            prefetchBytes = value;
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
        public StreamConsumerOptions build() {
            return new StreamConsumerOptions(
                    group,
                    mode,
                    subscriptions,
                    member,
                    revision,
                    startFrom,
                    autoCommit,
                    maxPollInterval,
                    maxPollMessages,
                    fetchBytes,
                    prefetchBytes,
                    interceptors);
        }
    }
}
