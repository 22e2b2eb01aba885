package io.raftmq.client.ops;

import io.raftmq.client.PartitionUsage;
import io.raftmq.client.PartitionUsage.Group;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The sums of some partitions' figures. */
public record UsageTotals(List<PartitionUsage> partitions) {
    public long messages() {
        return partitions.stream()
                .mapToLong(each -> each.endOffset() - each.logStartOffset())
                .sum();
    }

    public long bytes() {
        return partitions.stream().mapToLong(PartitionUsage::bytes).sum();
    }

    /** By name. Includes the groups that only commit offsets, which the metadata does not know. */
    public SortedMap<String, Group> groups() {
        SortedMap<String, Group> groups = new TreeMap<>();
        partitions.forEach(each -> each.groups().forEach(group -> groups.merge(group.name(), group, UsageTotals::sum)));
        return groups;
    }

    private static Group sum(Group one, Group other) {
        return new Group(one.name(), one.lag() + other.lag(), one.deadLetters() + other.deadLetters());
    }
}
