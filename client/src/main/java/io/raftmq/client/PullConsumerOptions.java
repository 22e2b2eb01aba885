package io.raftmq.client;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Options for a {@link PullConsumer}. Immutable.
 *
 * @param group the group that stores committed offsets; default null, which disables commits. An offset expires 7 days
 *     after its last commit, and committing an unchanged offset renews it
 * @param offsetReset where to start without a valid position; default earliest
 * @param filter the messages to return; default all
 * @param maxPollMessages the maximum number of messages per poll; default 1,000
 * @param fetchBytes the maximum size of one fetch, at most 4 MiB; default 2 MiB. With many partitions, fetches shrink
 *     to share 16 MiB, down to 1 MiB each
 * @param prefetchBytes the amount of unpolled data at which a partition stops fetching; default 4 MiB. A partition
 *     holds at most this plus one response, and more than eight partitions share eight times this amount
 * @param interceptors the interceptors, which see each message; default none
 */
public record PullConsumerOptions(
        @Nullable String group,
        OffsetReset offsetReset,
        Filter filter,
        int maxPollMessages,
        int fetchBytes,
        long prefetchBytes,
        List<ConsumerInterceptor> interceptors) {

    public PullConsumerOptions {
        interceptors = List.copyOf(interceptors);
        if (group != null) {
            Checks.name(group, "group");
        }
        Checks.notNull(offsetReset, "offsetReset");
        Checks.notNull(filter, "filter");
        Checks.positive(maxPollMessages, "maxPollMessages");
        Checks.between(fetchBytes, 1, 4 << 20, "fetchBytes");
        Checks.positive(prefetchBytes, "prefetchBytes");
    }

    private static final PullConsumerOptions DEFAULTS = builder().build();

    /** Returns the default options: no group, starting at the earliest message. */
    public static PullConsumerOptions defaults() {
        return DEFAULTS;
    }

    public static Builder builder() {
        return new Builder();
    }

    /** Builds {@link PullConsumerOptions}, which documents each option. Not thread-safe. */
    public static final class Builder {
        private @Nullable String group;
        private OffsetReset offsetReset = OffsetReset.EARLIEST;
        private Filter filter = Filter.all();
        private int maxPollMessages = 1_000;
        private int fetchBytes = 2 << 20;
        private long prefetchBytes = 4 << 20;
        private final List<ConsumerInterceptor> interceptors = new ArrayList<>();

        private Builder() {}

        public Builder group(@Nullable String value) {
            group = value;
            return this;
        }

        public Builder offsetReset(OffsetReset value) {
            offsetReset = value;
            return this;
        }

        public Builder filter(Filter value) {
            filter = value;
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
            interceptors.add(value);
            return this;
        }

        /**
         * Builds the options.
         *
         * @throws IllegalArgumentException if a value is out of range; the message names the option
         */
        public PullConsumerOptions build() {
            return new PullConsumerOptions(
                    group, offsetReset, filter, maxPollMessages, fetchBytes, prefetchBytes, interceptors);
        }
    }
}
