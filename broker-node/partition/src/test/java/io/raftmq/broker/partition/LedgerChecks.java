package io.raftmq.broker.partition;

import io.raftmq.broker.partition.query.GroupLedgers;
import io.raftmq.client.wire.proto.GroupLedgerResponse;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Reads and checks the ledgers of a partition. */
final class LedgerChecks {
    private LedgerChecks() {}

    /** The parts that are not 0, by the names of their fields in upper case. */
    static Map<String, Long> parts(PartitionMachine machine, String group, long nowMs) {
        Map<String, Long> parts = new TreeMap<>();
        GroupLedgers.Reading reading = machine.ledgers().of(group, nowMs);
        reading.step(2);
        GroupLedgerResponse.Builder account = reading.finish();
        account.clone()
                .clearTotal()
                .clearPresent()
                .clearStarted()
                .getAllFields()
                .forEach((field, count) -> parts.put(field.getName().toUpperCase(Locale.ROOT), (Long) count));
        if (parts.values().stream().mapToLong(Math::abs).sum() != account.getTotal()) {
            throw new AssertionError(
                    "the ledger of " + group + " does not add up to " + account.getTotal() + ": " + parts);
        }
        return parts;
    }

    static void assertBalanced(PartitionMachine machine) {
        machine.groups().names().forEach(group -> parts(machine, group, 0));
    }
}
