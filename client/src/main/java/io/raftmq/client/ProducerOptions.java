package io.raftmq.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Options for a {@link Producer}. Immutable.
 *
 * @param producerGroup a name for this kind of producer, at most 127 bytes; default empty
 * @param idempotent whether brokers recognize retries; default true. False saves one request at startup, but a retry
 *     may then store a message twice
 * @param deliveryTimeout the time limit for a send, including retries; default 30 s
 * @param maxBlock how long a send waits for buffer space or for a topic's first route; default 10 s
 * @param bufferBytes the limit on buffered and in-flight bytes, at least {@code maxMessageBytes}; default 64 MiB
 * @param bufferMessages the limit on buffered and in-flight messages; default 65,536
 * @param failWhenFull whether an asynchronous send fails at once with {@link FailureCode#BUFFER_FULL} instead of
 *     blocking; default false
 * @param maxBatchBytes the maximum uncompressed batch size, 1 KiB to 4 MiB; default 512 KiB. A batch that can be sent
 *     is sent at 500 KiB regardless. A consumer receives a compressed batch whole, even if it needs only a few of its
 *     messages
 * @param maxMessageBytes the size above which the client refuses a message; default 4 MiB. The topic's limit applies
 *     too, and no topic accepts more than 7 MiB
 * @param maxInFlight the number of batches in flight per partition, 1 to 5; default 5. A non-idempotent producer uses 1
 *     to preserve order
 * @param compression the compression for batches above 4 KiB; default none, which costs brokers and consumers the least
 *     CPU
 * @param autoCreateTopics whether sending to a missing topic creates it, if the cluster allows that; default true
 * @param partitionSelector chooses partitions; default null, for the rules described in {@link Producer}
 * @param retryOtherPartition whether a message that is not bound to a partition may move to another one after its own
 *     has had no leader for 5 s; default true. It moves only if every attempt so far certainly stored nothing
 * @param bornHost the host that messages report as their origin, at most 255 bytes, or empty for none; default an
 *     address of this machine
 * @param interceptors the interceptors, called in this order around every send; default none
 * @param partitionTimeSlice if not zero, the clock chooses the partition of messages that are not bound to one, and
 *     moves on after this time, 10 ms to 1 min; default zero. Many small producers with the same value, such as 200 ms,
 *     then share the brokers' commits, but each partition gets its messages in bursts. It delays no send, and cannot
 *     be combined with {@code partitionSelector}
 */
public record ProducerOptions(
        String producerGroup,
        boolean idempotent,
        Duration deliveryTimeout,
        Duration maxBlock,
        long bufferBytes,
        int bufferMessages,
        boolean failWhenFull,
        int maxBatchBytes,
        int maxMessageBytes,
        int maxInFlight,
        Compression compression,
        boolean autoCreateTopics,
        @Nullable PartitionSelector partitionSelector,
        boolean retryOtherPartition,
        String bornHost,
        List<ProducerInterceptor> interceptors,
        Duration partitionTimeSlice) {

    public ProducerOptions {
        interceptors = List.copyOf(interceptors);
        Checks.utf8AtMost(producerGroup, 127, "producerGroup");
        Checks.positive(deliveryTimeout, "deliveryTimeout");
        Checks.notNull(compression, "compression");
        Checks.require(!Checks.notNull(maxBlock, "maxBlock").isNegative(), "maxBlock must not be negative");
        Checks.positive(bufferMessages, "bufferMessages");
        Checks.between(maxBatchBytes, 1_024, 4 << 20, "maxBatchBytes");
        Checks.between(maxMessageBytes, 1, 32 << 20, "maxMessageBytes");
        Checks.require(bufferBytes >= maxMessageBytes, "bufferBytes must be at least maxMessageBytes");
        Checks.between(maxInFlight, 1, 5, "maxInFlight");
        Checks.utf8AtMost(bornHost, 255, "bornHost");
        if (!Checks.notNull(partitionTimeSlice, "partitionTimeSlice").isZero()) {
            Checks.between(partitionTimeSlice, Duration.ofMillis(10), Duration.ofMinutes(1), "partitionTimeSlice");
            Checks.require(partitionSelector == null, "partitionTimeSlice cannot be combined with partitionSelector");
        }
    }

    /** Creates options without a time slice. */
    public ProducerOptions(
            String producerGroup,
            boolean idempotent,
            Duration deliveryTimeout,
            Duration maxBlock,
            long bufferBytes,
            int bufferMessages,
            boolean failWhenFull,
            int maxBatchBytes,
            int maxMessageBytes,
            int maxInFlight,
            Compression compression,
            boolean autoCreateTopics,
            @Nullable PartitionSelector partitionSelector,
            boolean retryOtherPartition,
            String bornHost,
            List<ProducerInterceptor> interceptors) {
        this(
                producerGroup,
                idempotent,
                deliveryTimeout,
                maxBlock,
                bufferBytes,
                bufferMessages,
                failWhenFull,
                maxBatchBytes,
                maxMessageBytes,
                maxInFlight,
                compression,
                autoCreateTopics,
                partitionSelector,
                retryOtherPartition,
                bornHost,
                interceptors,
                Duration.ZERO);
    }

    private static final ProducerOptions DEFAULTS = builder().build();

    public static ProducerOptions defaults() {
        return DEFAULTS;
    }

    public static Builder builder() {
        return new Builder();
    }

    /** Builds {@link ProducerOptions}, which documents each option. Not thread-safe. */
    public static final class Builder {
        private String producerGroup = "";
        private boolean idempotent = true;
        private Duration deliveryTimeout = Duration.ofSeconds(30);
        private Duration maxBlock = Duration.ofSeconds(10);
        private long bufferBytes = 64L << 20;
        private int bufferMessages = 65_536;
        private boolean failWhenFull;
        private int maxBatchBytes = 512 << 10;
        private int maxMessageBytes = 4 << 20;
        private int maxInFlight = 5;
        private Compression compression = Compression.NONE;
        private boolean autoCreateTopics = true;
        private @Nullable PartitionSelector partitionSelector;
        private Duration partitionTimeSlice = Duration.ZERO;
        private boolean retryOtherPartition = true;
        private @Nullable String bornHost;
        private final List<ProducerInterceptor> interceptors = new ArrayList<>();

        private Builder() {}

        public Builder producerGroup(String value) {
            producerGroup = value;
            return this;
        }

        public Builder idempotent(boolean value) {
            idempotent = value;
            return this;
        }

        public Builder deliveryTimeout(Duration value) {
            deliveryTimeout = value;
            return this;
        }

        public Builder maxBlock(Duration value) {
            maxBlock = value;
            return this;
        }

        public Builder bufferBytes(long value) {
            bufferBytes = value;
            return this;
        }

        public Builder bufferMessages(int value) {
            bufferMessages = value;
            return this;
        }

        public Builder failWhenFull(boolean value) {
            failWhenFull = value;
            return this;
        }

        public Builder maxBatchBytes(int value) {
            maxBatchBytes = value;
            return this;
        }

        public Builder maxMessageBytes(int value) {
            maxMessageBytes = value;
            return this;
        }

        public Builder maxInFlight(int value) {
            maxInFlight = value;
            return this;
        }

        public Builder compression(Compression value) {
            compression = value;
            return this;
        }

        public Builder autoCreateTopics(boolean value) {
            autoCreateTopics = value;
            return this;
        }

        public Builder partitionSelector(@Nullable PartitionSelector value) {
            partitionSelector = value;
            return this;
        }

        public Builder partitionTimeSlice(Duration value) {
            partitionTimeSlice = value;
            return this;
        }

        public Builder retryOtherPartition(boolean value) {
            retryOtherPartition = value;
            return this;
        }

        public Builder bornHost(String value) {
            bornHost = value;
            return this;
        }

        /** Adds an interceptor, which runs after those added earlier. */
        public Builder intercept(ProducerInterceptor value) {
            interceptors.add(value);
            return this;
        }

        /**
         * Builds the options.
         *
         * @throws IllegalArgumentException if a value is out of range; the message names the option
         */
        public ProducerOptions build() {
            return new ProducerOptions(
                    producerGroup,
                    idempotent,
                    deliveryTimeout,
                    maxBlock,
                    bufferBytes,
                    bufferMessages,
                    failWhenFull,
                    maxBatchBytes,
                    maxMessageBytes,
                    maxInFlight,
                    compression,
                    autoCreateTopics,
                    partitionSelector,
                    retryOtherPartition,
                    bornHost == null ? BornHost.OF_THIS_MACHINE : bornHost,
                    interceptors,
                    partitionTimeSlice);
        }
    }
}
