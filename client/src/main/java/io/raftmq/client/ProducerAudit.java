package io.raftmq.client;

import java.time.Instant;
import java.util.List;

/**
 * The audit result for one producer session in one partition. A session numbers its messages from 0 in each partition,
 * which reveals gaps and duplicates.
 *
 * @param producerId the session's id
 * @param queued the number of distinct messages found in the queue
 * @param gaps the ranges of accepted sequence numbers for which no message was found; empty where that cannot be
 *     determined because the oldest messages are no longer retained
 * @param repeats the number of duplicates found
 * @param unqueued the number of messages that were accepted but not queued at that time: dedupe repeats, and delayed
 *     and half messages, which may have been queued since
 * @param lastSent when the partition accepted the session's last batch, or {@link Instant#EPOCH} if the session has
 *     expired
 */
public record ProducerAudit(
        TopicPartition partition,
        long producerId,
        int epoch,
        long queued,
        List<Gap> gaps,
        long repeats,
        long unqueued,
        Instant lastSent) {
    /**
     * A range of sequence numbers without messages.
     *
     * @param to the last number, inclusive
     */
    public record Gap(long from, long to) {
        public long size() {
            return to - from + 1;
        }
    }

    public ProducerAudit {
        gaps = List.copyOf(gaps);
    }

    /** Returns the number of messages in all gaps. */
    public long missing() {
        return gaps.stream().mapToLong(Gap::size).sum();
    }

    /** Returns the number of missing messages that no dedupe key, delay or transaction explains. */
    public long lost() {
        return Math.max(0, missing() - unqueued);
    }

    /** Returns whether no message was lost or duplicated. */
    public boolean isClean() {
        return lost() == 0 && repeats == 0;
    }
}
