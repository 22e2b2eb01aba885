package io.raftmq.broker.partition.decide.produce;

import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.decide.common.ProposedEntry;
import io.raftmq.broker.partition.format.DedupeRecord.DropKeys;
import io.raftmq.broker.partition.format.GenerationRecord;
import io.raftmq.broker.partition.format.PartitionRecord;
import io.raftmq.broker.partition.model.dedupe.KeyedMessage;
import io.raftmq.broker.partition.model.held.HeldRun;
import io.raftmq.broker.partition.model.keyed.Due;
import io.raftmq.broker.partition.model.keyed.Generations;
import io.raftmq.broker.partition.model.keyed.KeyHash;
import io.raftmq.broker.partition.state.KeyedMessages;
import io.raftmq.client.wire.MessageTraits;
import java.util.ArrayList;
import java.util.List;

/**
 * The dedupe keys of held messages that will never join the queue: they are free again. Their record goes behind the one
 * that lets go of the messages and into the same entry: no key is free while its message may still come, and none stays
 * taken by a message that cannot come any more, whatever the leader lives to see.
 */
final class FreedKeys {
    private final Pipeline pipeline;
    private final List<Due> freed = new ArrayList<>();
    private final List<KeyHash> freedInGenerations = new ArrayList<>();

    FreedKeys(Pipeline pipeline) {
        this.pipeline = pipeline;
    }

    /** The message is about to be let go of. */
    void of(long heldId) {
        HeldRun run = pipeline.view().held.find(heldId);
        if (run == null || run.traits().isNone()) {
            return;
        }
        MessageTraits traits = run.traits().get((int) (heldId - run.first()));
        if (!traits.hasDedupe()) {
            return;
        }
        KeyHash key = KeyedMessages.keyOf(traits);
        KeyedMessage recent = pipeline.view().generations.message(key);
        if (recent != null && recent.heldId() == heldId) {
            freedInGenerations.add(key);
        }
        KeyedMessage taken = pipeline.view().keyed.table().find(key);
        if (taken != null && taken.heldId() == heldId) {
            freed.add(new Due(key, taken.forgetAtMs()));
        }
    }

    /** Adds the record that lets go of the messages, and what it frees. */
    ProposedEntry append(PartitionRecord letGo, long timeMs) {
        return pipeline.appendTogether(records(letGo), timeMs);
    }

    /** The same records, for a caller that adds them to one entry. */
    List<PartitionRecord> records(PartitionRecord letGo) {
        List<PartitionRecord> records = new ArrayList<>(List.of(letGo));
        if (!freed.isEmpty()) {
            records.add(new DropKeys(List.copyOf(freed)));
        }
        if (!freedInGenerations.isEmpty()) {
            records.add(new GenerationRecord.FreeKeys(Generations.DEDUPE, List.copyOf(freedInGenerations)));
        }
        freed.clear();
        freedInGenerations.clear();
        return records;
    }
}
