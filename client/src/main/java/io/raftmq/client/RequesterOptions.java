package io.raftmq.client;

import java.time.Duration;

/**
 * Options for a {@link Requester}. Immutable.
 *
 * @param replyTopic the topic for replies, which the first requester creates; default {@value #DEFAULT_REPLY_TOPIC}. A
 *     requester reads one whole partition, so more partitions mean fewer replies for others to skip
 * @param replyPartitions the reply topic's partition count if this requester creates it, 1 to 1,000; default 8
 * @param replyRetention the reply topic's retention if this requester creates it, 1 min to 365 days; default 1 h. A
 *     requester that is disconnected for longer misses replies, and its requests time out
 * @param maxPending the limit on requests that wait for a reply, 1 to 1,000,000; default 10,000. Further requests fail
 *     with BUSY
 * @param sending the options of the producer that sends the requests
 */
public record RequesterOptions(
        String replyTopic, int replyPartitions, Duration replyRetention, int maxPending, ProducerOptions sending) {
    /** The default reply topic. */
    public static final String DEFAULT_REPLY_TOPIC = "%REPLIES";

    private static final RequesterOptions DEFAULTS = builder().build();

    public RequesterOptions {
        Checks.name(replyTopic, "replyTopic");
        Checks.notNull(sending, "sending");
        Checks.between(replyPartitions, 1, 1_000, "replyPartitions");
        Checks.between(replyRetention, Duration.ofMinutes(1), Duration.ofDays(365), "replyRetention");
        Checks.between(maxPending, 1, 1_000_000, "maxPending");
    }

    public static RequesterOptions defaults() {
        return DEFAULTS;
    }

    public static Builder builder() {
        return new Builder();
    }

    /** Builds {@link RequesterOptions}, which documents each option. Not thread-safe. */
    public static final class Builder {
        private String replyTopic = DEFAULT_REPLY_TOPIC;
        private int replyPartitions = 8;
        private Duration replyRetention = Duration.ofHours(1);
        private int maxPending = 10_000;
        private ProducerOptions sending = ProducerOptions.defaults();

        private Builder() {}

        public Builder replyTopic(String value) {
            replyTopic = value;
            return this;
        }

        public Builder replyPartitions(int value) {
            replyPartitions = value;
            return this;
        }

        public Builder replyRetention(Duration value) {
            replyRetention = value;
            return this;
        }

        public Builder maxPending(int value) {
            maxPending = value;
            return this;
        }

        public Builder sending(ProducerOptions value) {
            sending = value;
            return this;
        }

        /**
         * Builds the options.
         *
         * @throws IllegalArgumentException if a value is out of range; the message names the option
         */
        public RequesterOptions build() {
            return new RequesterOptions(replyTopic, replyPartitions, replyRetention, maxPending, sending);
        }
    }
}
