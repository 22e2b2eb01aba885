package io.raftmq.broker.tool.recovery;

import io.raftmq.client.wire.proto.RecoveryGroup;
import io.raftmq.client.wire.proto.RecoveryOutcome;
import io.raftmq.client.wire.proto.RecoveryPlan;
import io.raftmq.client.wire.text.Counts;
import java.util.ArrayList;
import java.util.List;

/**
 * The losses that the operator has accepted, beyond the latest entries of each partition.
 *
 * @param empty partitions without a usable copy may start empty
 * @param incomplete a copy that was still being made may continue
 */
public record Consent(boolean empty, boolean incomplete) {
    /** Why the plan must not be carried out; empty if it may. */
    List<String> objections(RecoveryPlan plan) {
        List<String> objections = new ArrayList<>();
        long emptyPartitions = plan.getGroupsList().stream()
                .filter(group -> group.getOutcome() == RecoveryOutcome.RECOVERY_EMPTY)
                .count();
        if (emptyPartitions > 0 && !empty) {
            objections.add("no survivor has a usable copy of " + emptyPartitions
                    + " partitions: add --allow-empty to start them empty");
        }
        long incompleteCopies = plan.getGroupsList().stream()
                .filter(RecoveryGroup::getIncomplete)
                .count();
        if (incompleteCopies > 0 && !incomplete) {
            objections.add(Counts.of(incompleteCopies, "copy is", "copies are")
                    + " incomplete, so consumers may miss old messages and get later ones of the same message group:"
                    + " add --allow-incomplete to accept that");
        }
        return objections;
    }
}
