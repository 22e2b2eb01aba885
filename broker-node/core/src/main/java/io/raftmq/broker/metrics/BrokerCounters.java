package io.raftmq.broker.metrics;

import io.raftmq.store.Durations;
import io.raftmq.store.GroupId;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongPredicate;

/** What the node's partitions have done since the start; hot paths count here and never log. */
public final class BrokerCounters {
    private final LongAdder backlogRefusals = new LongAdder();
    public final LongAdder servedBytes = new LongAdder();
    public final LongAdder damagedReads = new LongAdder();
    public final LongAdder refused = new LongAdder();
    public final LongAdder stateStalls = new LongAdder();
    private final FilterCounters filters = new FilterCounters();
    private final TransactionCounters transactions = new TransactionCounters();
    private final ClaimCounters claims = new ClaimCounters();
    private final StoryCounters stories = new StoryCounters();
    private final RetryCounters retries = new RetryCounters();
    private final SkippedMessages skipped = new SkippedMessages();
    private final LongAdder abandonedLiteMessages = new LongAdder();
    private final EarlyDeletions earlyDeletions = new EarlyDeletions();
    private final LongAdder storedMessages = new LongAdder();
    private final LongAdder storedBytes = new LongAdder();
    private final Durations sends = new Durations();
    private final LongAdder expired = new LongAdder();
    private final LongAdder heldBackNanos = new LongAdder();
    private final LongAdder repeatedMessages = new LongAdder();

    private final TimerCounters timers = new TimerCounters();

    private final HiddenRefusals refusals = new HiddenRefusals();
    private final TierCounters tier = new TierCounters();
    private final Elections elections = new Elections();
    private final LimitSources limits = new LimitSources();
    private final Map<GroupId, PartitionCounters> partitions = new ConcurrentHashMap<>();

    public TierCounters tier() {
        return tier;
    }

    public HiddenRefusals refusals() {
        return refusals;
    }

    public LimitSources limits() {
        return limits;
    }

    public Elections elections() {
        return elections;
    }

    /** A partition's counters; they are kept until its topic is deleted. */
    public PartitionCounters partition(GroupId id) {
        return partitions.computeIfAbsent(id, absent -> new PartitionCounters());
    }

    /** The counters of the partitions that this node has led. */
    public Map<GroupId, PartitionCounters> partitions() {
        return Collections.unmodifiableMap(partitions);
    }

    /** @param deleted tests a topic's uid */
    public void forgetTopics(LongPredicate deleted) {
        partitions.keySet().removeIf(id -> deleted.test(id.topicUid()));
    }

    /** What timers have done. */
    public TimerCounters timers() {
        return timers;
    }

    /** A batch was stored, and its sender told. */
    public void stored(int messages, int bytes) {
        storedMessages.add(messages);
        storedBytes.add(bytes);
    }

    /** How long sends took that succeeded, from their arrival until their answer. */
    public Durations sends() {
        return sends;
    }

    /** What filters have done. */
    public FilterCounters filters() {
        return filters;
    }

    /** What became of transactions. */
    public TransactionCounters transactions() {
        return transactions;
    }

    /** Stories told, messages redelivered. */
    public StoryCounters stories() {
        return stories;
    }

    /** What became of claims. */
    public ClaimCounters claims() {
        return claims;
    }

    /** Messages were not stored, since their dedupe keys were known. */
    public void repeated(int messages) {
        repeatedMessages.add(messages);
    }

    /** Messages not stored, since their dedupe keys were known. */
    public long repeatedMessages() {
        return repeatedMessages.sum();
    }

    /** What became of failed messages. */
    public RetryCounters retries() {
        return retries;
    }

    /** What groups lost to retention. */
    public SkippedMessages skipped() {
        return skipped;
    }

    /** The messages of lite topics whose last subscriber went silent. */
    public LongAdder abandonedLiteMessages() {
        return abandonedLiteMessages;
    }

    public EarlyDeletions earlyDeletions() {
        return earlyDeletions;
    }

    /** Messages stored by partitions led here. */
    public long storedMessages() {
        return storedMessages.sum();
    }

    /** Bytes of batches stored by partitions led here. */
    public long storedBytes() {
        return storedBytes.sum();
    }

    /** Messages were not delivered to a group since their time to live was over. */
    public void expired(long messages) {
        expired.add(messages);
    }

    /** Messages, each counted once a group, whose time to live was over before that group got them. */
    public long expired() {
        return expired.sum();
    }

    /** Old messages were held back, since others send. */
    public void heldBack(long nanos) {
        heldBackNanos.add(nanos);
    }

    /** Seconds for which old messages were held back, all together. */
    public double heldBackSeconds() {
        return heldBackNanos.sum() / 1e9;
    }

    /** Bytes of batches sent to readers. */
    public long servedBytes() {
        return servedBytes.sum();
    }

    /** Reads refused because of a CRC. */
    public long damagedReads() {
        return damagedReads.sum();
    }

    /** Requests refused at a partition's bounds. */
    public long refused() {
        return refused.sum();
    }

    /** Batches that a backlog limit refused. */
    public LongAdder backlogRefusals() {
        return backlogRefusals;
    }
}
