package io.raftmq.broker.partition.decide.produce;

import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.result.Produced;
import io.raftmq.client.wire.BatchHeader;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.BacklogExcess;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Refuses new messages while a group exceeds the topic's backlog limit. It is asked after the checks for repeats. */
public final class BacklogGate {
    private static final int RETRY_MS = 250;
    private static final int MAX_PRODUCERS = 1_000;

    /** The epoch of each producer that was refused, oldest first. */
    private final Map<Long, Integer> refused = new LinkedHashMap<>();

    private Decision.@Nullable Refused<Produced> refusal;

    /** Applies to the decisions that follow; null lets them pass. */
    public void set(@Nullable BacklogExcess excess) {
        if (excess != null) {
            refusal = new Decision.Refused<>(ErrorCode.QUOTA_EXCEEDED, text(excess), RETRY_MS);
        } else if (refusal != null) {
            refusal = null;
            refused.clear();
        }
    }

    /** Whether a batch was refused for its own messages, rather than for an earlier batch. */
    public boolean isRefusal(Decision<Produced> decision) {
        return decision.equals(refusal);
    }

    Decision.@Nullable Refused<Produced> refusesNewMessages() {
        return refusal;
    }

    /** The batches in flight behind a refused one are out of sequence. Their senders are told the cause instead. */
    Decision<Produced> explain(BatchHeader batch, Decision<Produced> decision) {
        if (refusal == null || !(decision instanceof Decision.Refused<Produced> failed)) {
            return decision;
        }
        if (isRefusal(failed)) {
            refused.put(batch.producerId(), batch.producerEpoch());
            if (refused.size() > MAX_PRODUCERS) {
                refused.remove(refused.keySet().iterator().next());
            }
        } else if ((failed.code() == ErrorCode.SEQUENCE_GAP || failed.code() == ErrorCode.UNKNOWN_PRODUCER)
                && Objects.equals(refused.get(batch.producerId()), batch.producerEpoch())) {
            return new Decision.Refused<>(
                    refusal.code(), "an earlier batch was refused by the " + refusal.message(), RETRY_MS);
        }
        return decision;
    }

    /** Applications know names without their namespace, and operators with it. */
    private static String text(BacklogExcess excess) {
        String namespace = excess.getTopic().substring(0, excess.getTopic().indexOf('%') + 1);
        int start = namespace.length() > 1 && excess.getGroup().startsWith(namespace) ? namespace.length() : 0;
        return "backlog limit: group " + excess.getGroup().substring(start) + " lags by " + excess.getLag()
                + " messages in topic " + excess.getTopic().substring(start) + ", which allows " + excess.getLimit()
                + "; send again later, or see raftmq group describe " + excess.getGroup();
    }
}
