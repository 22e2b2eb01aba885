package io.raftmq.client.ops;

import io.raftmq.client.ProducerAudit;
import java.util.List;

/** The totals of a topic's loss audit, and the producer sessions to show. */
public record LossAudit(int producers, long messages, long lost, long twice, List<ProducerAudit> listed) {
    /** Lists the sessions with lost or duplicated messages, or {@code all}. */
    public static LossAudit of(List<ProducerAudit> found, boolean all) {
        return new LossAudit(
                found.size(),
                found.stream().mapToLong(ProducerAudit::queued).sum(),
                found.stream().mapToLong(ProducerAudit::lost).sum(),
                found.stream().mapToLong(ProducerAudit::repeats).sum(),
                found.stream().filter(each -> all || !each.isClean()).toList());
    }
}
