package io.raftmq.client;

import java.util.List;

/**
 * Detects lost and duplicated messages in a topic. It reads the retained messages and compares them with the sequence
 * numbers that each partition accepted from each producer session. Not thread-safe.
 *
 * <p>An audit reads every message once, like a lagging consumer and under its client's quotas, and changes nothing. It
 * ignores messages from non-idempotent producers, which have no sequence numbers.
 */
public interface Audit {

    /**
     * Reads everything that was stored before this call and has not been read yet. Call it repeatedly to monitor a
     * topic.
     *
     * @return all sessions found so far, sorted by partition and id, including those with no messages left in the
     *     partition
     * @throws RaftMqException UNKNOWN_TOPIC, CORRUPT_BATCH, or a failure to reach the cluster. The next call resumes
     *     where this one failed
     */
    List<ProducerAudit> catchUp();
}
