package io.raftmq.client.ops.json;

import static io.raftmq.client.ops.json.JsonType.BOOL;
import static io.raftmq.client.ops.json.JsonType.ID;
import static io.raftmq.client.ops.json.JsonType.INT;
import static io.raftmq.client.ops.json.JsonType.TEXT;

import io.raftmq.client.GroupLedger;
import io.raftmq.client.GroupLedger.Counts;
import io.raftmq.client.ProducerAudit;
import io.raftmq.client.ops.LossAudit;
import io.raftmq.client.ops.Syntax;
import java.util.List;

/** A group's ledger, and a topic's loss audit. */
public final class LedgerJson {
    private record Topic(String name, GroupLedger ledger) {
        List<GroupLedger.Partition> partitions() {
            return ledger.partitions().stream()
                    .filter(each -> each.topic().equals(name))
                    .toList();
        }
    }

    private static final Shape<Counts> COUNTS = counts();

    private static final Shape<GroupLedger.Partition> PARTITION = new Shape<GroupLedger.Partition>("LedgerPartition")
            .with("partition", INT, GroupLedger.Partition::partition)
            .with("counts", COUNTS.type(), GroupLedger.Partition::counts);

    private static final Shape<Topic> TOPIC = new Shape<Topic>("LedgerTopic")
            .with("topic", TEXT, Topic::name)
            .with("counts", COUNTS.type(), topic -> topic.ledger().counts(topic.name()))
            .with("partitions", PARTITION.list(), Topic::partitions);

    private static final Shape<GroupLedger.Unavailable> GAP = new Shape<GroupLedger.Unavailable>("LedgerGap")
            .with("topic", TEXT, GroupLedger.Unavailable::topic)
            .with("partition", INT, GroupLedger.Unavailable::partition)
            .with("reason", TEXT, GroupLedger.Unavailable::reason);

    private static final Shape<GroupLedger.Note> NOTE = new Shape<GroupLedger.Note>("LedgerNote")
            .with("code", TEXT, GroupLedger.Note::name)
            .with("text", TEXT, GroupLedger.Note::text);

    public static final Shape<GroupLedger> LEDGER = new Shape<GroupLedger>("Ledger")
            .with("group", TEXT, GroupLedger::group)
            .with("complete", BOOL, GroupLedger::isComplete)
            .with("balanced", BOOL, GroupLedger::isBalanced)
            .with("counts", COUNTS.type(), GroupLedger::counts)
            .with(
                    "topics",
                    TOPIC.list(),
                    ledger -> ledger.topics().stream()
                            .map(name -> new Topic(name, ledger))
                            .toList())
            .with("unavailable", GAP.list(), GroupLedger::unavailable)
            .with("notes", NOTE.list(), GroupLedger::notes);

    private static final Shape<ProducerAudit> PRODUCER = new Shape<ProducerAudit>("ProducerAudit")
            .with("partition", INT, each -> each.partition().partition())
            .with("producerId", ID, ProducerAudit::producerId)
            .with("epoch", INT, ProducerAudit::epoch)
            .with("messages", INT, ProducerAudit::queued)
            .with("lost", INT, ProducerAudit::lost)
            .with("twice", INT, ProducerAudit::repeats)
            .with("notQueued", INT, ProducerAudit::unqueued)
            .with(
                    "gaps",
                    ID.list().list(),
                    each -> each.gaps().stream()
                            .map(gap -> List.of(gap.from(), gap.to()))
                            .toList());

    public static final Shape<LossAudit> LOSS_AUDIT = new Shape<LossAudit>("LossAudit")
            .with("producers", INT, LossAudit::producers)
            .with("messages", INT, LossAudit::messages)
            .with("lost", INT, LossAudit::lost)
            .with("twice", INT, LossAudit::twice)
            .with("listed", PRODUCER.list(), LossAudit::listed);

    private LedgerJson() {}

    private static Shape<Counts> counts() {
        Shape<Counts> shape = new Shape<Counts>("LedgerCounts").with("total", INT, Counts::total);
        for (GroupLedger.Part part : GroupLedger.Part.values()) {
            String key = switch (part) {
                case BEFORE_START -> "beforeStart";
                case DELETED_BY_RETENTION -> "deletedByRetention";
                case DELETED_FOR_SPACE -> "deletedForSpace";
                case DEAD_LETTERED -> "deadLettered";
                case IN_FLIGHT -> "inFlight";
                case ACKNOWLEDGED, COMMITTED, FILTERED, EXPIRED, SKIPPED, LOST, UNKNOWN, RETRYING, WAITING ->
                    Syntax.words(part);
            };
            shape = shape.with(key, INT, counts -> counts.of(part));
        }
        return shape.with("discrepancy", INT, Counts::discrepancy);
    }
}
