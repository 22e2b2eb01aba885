package io.raftmq.client.ops;

import io.raftmq.client.PartitionUsage;
import io.raftmq.client.PartitionUsage.Group;
import io.raftmq.client.PartitionUsage.Tier;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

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

    /** With the greatest lag and the first failure; null if no partition is tiered. */
    public @Nullable Tier tier() {
        return partitions.stream()
                .map(PartitionUsage::tier)
                .filter(Objects::nonNull)
                .reduce(UsageTotals::combine)
                .orElse(null);
    }

    private static Tier combine(Tier one, Tier other) {
        return new Tier(
                one.localBytes() + other.localBytes(),
                one.archivedBytes() + other.archivedBytes(),
                one.unarchivedBytes() + other.unarchivedBytes(),
                one.uploadLag().compareTo(other.uploadLag()) > 0 ? one.uploadLag() : other.uploadLag(),
                one.storeFailure().isEmpty() ? other.storeFailure() : one.storeFailure());
    }

    private static Group sum(Group one, Group other) {
        return new Group(one.name(), one.lag() + other.lag(), one.deadLetters() + other.deadLetters());
    }
}
