package io.raftmq.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Options for a {@link PushConsumer}. Immutable.
 *
 * @param group the consumer group
 * @param subscriptions the filter for each topic, where {@code *} matches every message
 * @param mode how the members divide the messages; default shared, the only mode that uses leases
 * @param member the stable id under which a broadcast member's offsets are stored, 1 to 255 printable ASCII characters.
 *     The offsets expire after 7 days without a commit. It must be null in other modes, which generate an id
 * @param threads the number of listener threads, 1 to 10,000; default 20
 * @param lease how long a lease lasts between renewals, 1 s to 12 h; default null, for one minute or the group's
 *     {@link GroupSettings#consumeTimeout()} if that is shorter. It limits how long a dead consumer's messages stay
 *     invisible
 * @param startFrom where a new group starts; default latest
 * @param maxPendingMessages the limit per partition on received messages that wait for a listener; default 1,000. A
 *     member of a shared group also takes only what its listeners will start within about a second at their measured
 *     rate
 * @param maxPendingBytes the same limit in uncompressed bytes, which one batch may exceed; default 100 MiB
 * @param retryDelays the backoff after each failed attempt, 0 to 12 h each, overriding the group's policy; the last
 *     delay repeats. By default it is empty: shared groups use {@link GroupSettings#retry()}, and other modes
 *     {@link RetryPolicy#rocketMqLadder()}
 * @param attempts the number of attempts in modes other than shared, 1 to 1,000,000, where 1,000,000 means forever;
 *     default 16. After the last one the message is dead-lettered, or skipped in a broadcast group.
 *     Shared groups use {@link GroupSettings#maxAttempts()} instead
 * @param ackDelay how long acknowledgements are batched, 1 ms to 10 s; default 5 ms. One that the next message of a
 *     message group waits for is sent at once
 * @param orderly whether each partition is consumed in order, one message and one member at a time, like a single
 *     message group. All members must agree. The default, false, preserves order only within message groups
 * @param messageGroupRun how many messages of one message group are leased at once and then consumed in sequence, 1 to
 *     1,000; default 16, or {@code messageGroupAckWindow} if that is larger. Higher values save round trips
 * @param batchSize the maximum number of messages per call of a batch listener, 1 to 1,000; default 32
 * @param batchWait how long the first message of a batch waits for more, at most 10 s; default zero
 * @param revision the application's version number for its subscriptions; default 0. Raise it to stop the
 *     older members of a running group. Members with a lower revision finish their messages, receive no more and report
 *     {@link PushConsumer#isSuperseded}
 * @param maxProcessing the time limit for one listener call, 1 s to 7 days; default 15 min. After that its messages
 *     count as failed and are redelivered, even though the listener may still be running. This is logged and counted
 * @param interceptors the interceptors, called around the listener; default none
 * @param closeTimeout how long {@link PushConsumer#close} waits for running listeners, 0 to 7 days; default 10 s
 * @param keepAlive whether the JVM keeps running from {@link PushConsumer#start} until the consumer is closed, even after
 *     {@code main} has returned; default false
 * @param messageGroupAckWindow how many messages of one message group, or of an orderly consumer's partition, may be
 *     started and not yet acknowledged, 1 to {@code messageGroupRun}; default 1. They are still processed one at a time.
 *     Higher values save the wait for each acknowledgement's commit, but a crash or a lost lease repeats up to that many
 *     messages, in order. It must be 1 in modes other than shared, which never wait for a commit
 */
public record PushConsumerOptions(
        String group,
        Map<String, String> subscriptions,
        PushMode mode,
        @Nullable String member,
        int threads,
        @Nullable Duration lease,
        StartFrom startFrom,
        int maxPendingMessages,
        long maxPendingBytes,
        List<Duration> retryDelays,
        int attempts,
        Duration ackDelay,
        boolean orderly,
        int messageGroupRun,
        long revision,
        int batchSize,
        Duration batchWait,
        Duration maxProcessing,
        List<ConsumerInterceptor> interceptors,
        Duration closeTimeout,
        boolean keepAlive,
        int messageGroupAckWindow) {

    private static final Duration MESSAGE_GROUP_LEASE = Duration.ofSeconds(10);
    private static final int MESSAGE_GROUP_RUN = 16;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    /** Creates options with the defaults for {@code closeTimeout} and the options after it. */
    public PushConsumerOptions(
            String group,
            Map<String, String> subscriptions,
            PushMode mode,
            @Nullable String member,
            int threads,
            @Nullable Duration lease,
            StartFrom startFrom,
            int maxPendingMessages,
            long maxPendingBytes,
            List<Duration> retryDelays,
            int attempts,
            Duration ackDelay,
            boolean orderly,
            int messageGroupRun,
            long revision,
            int batchSize,
            Duration batchWait,
            Duration maxProcessing,
            List<ConsumerInterceptor> interceptors) {
        this(
                group,
                subscriptions,
                mode,
                member,
                threads,
                lease,
                startFrom,
                maxPendingMessages,
                maxPendingBytes,
                retryDelays,
                attempts,
                ackDelay,
                orderly,
                messageGroupRun,
                revision,
                batchSize,
                batchWait,
                maxProcessing,
                interceptors,
                CLOSE_TIMEOUT,
                false);
    }

    /** Creates options with the default for {@code messageGroupAckWindow}. */
    public PushConsumerOptions(
            String group,
            Map<String, String> subscriptions,
            PushMode mode,
            @Nullable String member,
            int threads,
            @Nullable Duration lease,
            StartFrom startFrom,
            int maxPendingMessages,
            long maxPendingBytes,
            List<Duration> retryDelays,
            int attempts,
            Duration ackDelay,
            boolean orderly,
            int messageGroupRun,
            long revision,
            int batchSize,
            Duration batchWait,
            Duration maxProcessing,
            List<ConsumerInterceptor> interceptors,
            Duration closeTimeout,
            boolean keepAlive) {
        this(
                group,
                subscriptions,
                mode,
                member,
                threads,
                lease,
                startFrom,
                maxPendingMessages,
                maxPendingBytes,
                retryDelays,
                attempts,
                ackDelay,
                orderly,
                messageGroupRun,
                revision,
                batchSize,
                batchWait,
                maxProcessing,
                interceptors,
                closeTimeout,
                keepAlive,
                1);
    }

    public PushConsumerOptions {
        interceptors = List.copyOf(interceptors);
        Checks.name(group, "group");
        Checks.startFrom(startFrom);
        Checks.notNull(mode, "mode");
        Checks.member(member);
        subscriptions = Map.copyOf(subscriptions);
        Checks.require(!subscriptions.isEmpty(), "subscribe to at least one topic");
        subscriptions.keySet().forEach(Checks::topic);
        Checks.require(
                (mode == PushMode.BROADCAST) == (member != null),
                "a member id is required in broadcast mode and not allowed in other modes");
        Checks.between(attempts, 1, 1_000_000, "attempts");
        Checks.between(threads, 1, 10_000, "threads");
        if (lease != null) {
            Checks.between(lease, Duration.ofSeconds(1), Duration.ofHours(12), "lease");
        }
        Checks.positive(maxPendingMessages, "maxPendingMessages");
        Checks.positive(maxPendingBytes, "maxPendingBytes");
        retryDelays = List.copyOf(retryDelays);
        retryDelays.forEach(delay -> Checks.between(delay, Duration.ZERO, Duration.ofHours(12), "a retry delay"));
        Checks.between(batchSize, 1, 1_000, "batchSize");
        Checks.between(batchWait, Duration.ZERO, Duration.ofSeconds(10), "batchWait");
        Checks.between(maxProcessing, Duration.ofSeconds(1), Duration.ofDays(7), "maxProcessing");
        Checks.between(closeTimeout, Duration.ZERO, Duration.ofDays(7), "closeTimeout");
        Checks.require(revision >= 0, "the revision must not be negative");
        Checks.between(ackDelay, Duration.ofMillis(1), Duration.ofSeconds(10), "ackDelay");
        Checks.between(messageGroupAckWindow, 1, 1_000, "messageGroupAckWindow");
        Checks.between(messageGroupRun, 1, 1_000, "messageGroupRun");
        Checks.require(
                messageGroupAckWindow <= messageGroupRun, "messageGroupAckWindow must not exceed messageGroupRun");
        Checks.require(
                messageGroupAckWindow == 1 || mode == PushMode.SHARED,
                "messageGroupAckWindow requires shared mode; other modes commit offsets and never wait for an ack");
    }

    /**
     * Returns the lease for messages of a message group, and for all messages of an orderly consumer: 10 s, or
     * {@link #lease()} if that is shorter. It is renewed while the message is held. It limits how long the message
     * group stalls after this consumer dies or a broker's response is lost.
     */
    public Duration messageGroupLease() {
        return lease == null || lease.compareTo(MESSAGE_GROUP_LEASE) > 0 ? MESSAGE_GROUP_LEASE : lease;
    }

    public static Builder builder(String group) {
        return new Builder(group);
    }

    /** Builds {@link PushConsumerOptions}, which documents each option. Not thread-safe. */
    public static final class Builder {
        private final String group;
        private final Map<String, String> subscriptions = new LinkedHashMap<>();
        private PushMode mode = PushMode.SHARED;
        private @Nullable String member;
        private int attempts = 16;
        private int threads = 20;
        private @Nullable Duration lease;
        private StartFrom startFrom = StartFrom.latest();
        private int maxPendingMessages = 1_000;
        private long maxPendingBytes = 100L << 20;
        private List<Duration> retryDelays = List.of();
        private Duration ackDelay = Duration.ofMillis(5);
        private boolean orderly;
        private @Nullable Integer messageGroupRun;
        private int messageGroupAckWindow = 1;
        private long revision;
        private int batchSize = 32;
        private Duration batchWait = Duration.ZERO;
        private Duration maxProcessing = Duration.ofMinutes(15);
        private Duration closeTimeout = CLOSE_TIMEOUT;
        private boolean keepAlive;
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

        public Builder mode(PushMode value) {
            mode = value;
            return this;
        }

        /** Selects broadcast mode, and stores this member's offsets under {@code stableMember}. */
        public Builder broadcast(String stableMember) {
            mode = PushMode.BROADCAST;
            member = stableMember;
            return this;
        }

        public Builder threads(int value) {
            threads = value;
            return this;
        }

        public Builder lease(Duration value) {
            lease = value;
            return this;
        }

        public Builder startFrom(StartFrom value) {
            startFrom = value;
            return this;
        }

        public Builder maxPendingMessages(int value) {
            maxPendingMessages = value;
            return this;
        }

        public Builder maxPendingBytes(long value) {
            maxPendingBytes = value;
            return this;
        }

        public Builder retryDelays(List<Duration> value) {
            retryDelays = value;
            return this;
        }

        public Builder attempts(int value) {
            attempts = value;
            return this;
        }

        public Builder ackDelay(Duration value) {
            ackDelay = value;
            return this;
        }

        public Builder orderly(boolean value) {
            orderly = value;
            return this;
        }

        public Builder messageGroupRun(int value) {
            messageGroupRun = value;
            return this;
        }

        public Builder messageGroupAckWindow(int value) {
            messageGroupAckWindow = value;
            return this;
        }

        public Builder batchSize(int value) {
            batchSize = value;
            return this;
        }

        public Builder batchWait(Duration value) {
            batchWait = value;
            return this;
        }

        public Builder maxProcessing(Duration value) {
            maxProcessing = value;
            return this;
        }

        public Builder closeTimeout(Duration value) {
            closeTimeout = value;
            return this;
        }

        public Builder keepAlive(boolean value) {
            keepAlive = value;
            return this;
        }

        public Builder revision(long value) {
            revision = value;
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
        public PushConsumerOptions build() {
            return new PushConsumerOptions(
                    group,
                    subscriptions,
                    mode,
                    member,
                    threads,
                    lease,
                    startFrom,
                    maxPendingMessages,
                    maxPendingBytes,
                    retryDelays,
                    attempts,
                    ackDelay,
                    orderly,
                    messageGroupRun == null ? Math.max(MESSAGE_GROUP_RUN, messageGroupAckWindow) : messageGroupRun,
                    revision,
                    batchSize,
                    batchWait,
                    maxProcessing,
                    interceptors,
                    closeTimeout,
                    keepAlive,
                    messageGroupAckWindow);
        }
    }
}
