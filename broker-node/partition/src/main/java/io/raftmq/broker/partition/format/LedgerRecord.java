package io.raftmq.broker.partition.format;

import io.raftmq.broker.partition.model.group.OffsetRange;
import io.raftmq.broker.partition.model.ledger.Disposition;
import io.raftmq.broker.partition.model.ledger.Tally;
import java.util.List;

/** What the groups' ledgers need to know beyond the other records. Written from feature level 4 on. */
public sealed interface LedgerRecord extends PartitionRecord {
    /** Replay keeps ledgers from now on. What the groups have finished with so far counts as unknown. */
    record StartLedgers() implements LedgerRecord {}

    /** Names the disposition of offsets that a commit is to pass, or of one that is about to be redelivered or adopted. */
    record Mark(int group, List<Tally> tallies) implements LedgerRecord {}

    /** As {@link PartitionRecord.Ack}, for messages that no consumer has acknowledged. */
    record Dismiss(int group, Disposition disposition, List<OffsetRange> ranges) implements LedgerRecord {}

    /** A trim for lack of disk space. */
    record TrimForSpace(Trim trim) implements LedgerRecord {}
}
