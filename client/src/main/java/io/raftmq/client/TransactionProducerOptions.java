package io.raftmq.client;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Options for a {@link TransactionProducer}. The check times and the timeout are stored with each transaction.
 * Immutable.
 *
 * @param group the producer group; a transaction check goes to any live producer of the group that sent the transaction
 * @param topics the topics for which this producer answers checks; at least one. Topics that it sends to are added
 *     automatically
 * @param firstCheck the time from storing to the first check, 100 ms to {@code timeout}; default 60 s. It should be
 *     longer than a local transaction takes
 * @param checkInterval the time from the first check to the second, 100 ms to 1 h; default 60 s. It doubles after each
 *     check
 * @param maxCheckInterval the longest time between checks, {@code checkInterval} to 1 h; default 1 h
 * @param timeout the time from storing to the forced rollback, 100 ms to 24 h; default 4 h
 * @param checkThreads the number of threads that run the checker, 1 to 1,000; default 4
 * @param sending the options for sending the messages; their producer group is ignored
 */
public record TransactionProducerOptions(
        String group,
        Set<String> topics,
        Duration firstCheck,
        Duration checkInterval,
        Duration maxCheckInterval,
        Duration timeout,
        int checkThreads,
        ProducerOptions sending) {
    private static final Duration LEAST = Duration.ofMillis(100);
    private static final Duration MOST_INTERVAL = Duration.ofHours(1);
    private static final Duration MOST_TIMEOUT = Duration.ofHours(24);

    public TransactionProducerOptions {
        Checks.name(group, "group");
        Checks.notNull(sending, "sending");
        topics = Set.copyOf(topics);
        Checks.require(!topics.isEmpty(), "specify at least one topic");
        topics.forEach(Checks::topic);
        Checks.between(timeout, LEAST, MOST_TIMEOUT, "timeout");
        Checks.between(firstCheck, LEAST, timeout, "firstCheck");
        Checks.between(maxCheckInterval, LEAST, MOST_INTERVAL, "maxCheckInterval");
        Checks.between(checkInterval, LEAST, maxCheckInterval, "checkInterval");
        Checks.between(checkThreads, 1, 1_000, "checkThreads");
    }

    public static Builder builder(String group) {
        return new Builder(group);
    }

    /** Builds {@link TransactionProducerOptions}, which documents each option. Not thread-safe. */
    public static final class Builder {
        private final String group;
        private final Set<String> topics = new LinkedHashSet<>();
        private Duration firstCheck = Duration.ofSeconds(60);
        private Duration checkInterval = Duration.ofSeconds(60);
        private Duration maxCheckInterval = Duration.ofHours(1);
        private Duration timeout = Duration.ofHours(4);
        private int checkThreads = 4;
        private ProducerOptions sending = ProducerOptions.defaults();

        private Builder(String group) {
            this.group = group;
        }

        /** Adds a topic for which this producer answers checks. */
        public Builder topic(String value) {
            topics.add(value);
            return this;
        }

        public Builder firstCheck(Duration value) {
            firstCheck = value;
            return this;
        }

        public Builder checkInterval(Duration value) {
            checkInterval = value;
            return this;
        }

        public Builder maxCheckInterval(Duration value) {
            maxCheckInterval = value;
            return this;
        }

        public Builder timeout(Duration value) {
            timeout = value;
            return this;
        }

        public Builder checkThreads(int value) {
            checkThreads = value;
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
        public TransactionProducerOptions build() {
            return new TransactionProducerOptions(
                    group, topics, firstCheck, checkInterval, maxCheckInterval, timeout, checkThreads, sending);
        }
    }
}
