package io.raftmq.client.doctor;

import io.raftmq.client.wire.BestCopy;
import io.raftmq.client.wire.proto.MetadataResponse;
import io.raftmq.client.wire.proto.NodeInfo;
import io.raftmq.client.wire.proto.PartitionInfo;
import io.raftmq.client.wire.proto.StandbyCopy;
import io.raftmq.client.wire.proto.TopicInfo;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the standby site has of each partition. A null figure is unknown.
 *
 * @param active empty if the cluster has no sites
 * @param standby empty if there is no second site; there are no copies then
 * @param switchingFrom empty unless a switch is in progress
 * @param partitions each partition's best copy
 */
public record SiteStatus(
        String active, String standby, String switchingFrom, List<Site> sites, Copy metadata, List<Copy> partitions) {
    private static final long MAX_LAG_MS = 60_000;

    public record Site(String name, boolean active, List<Integer> nodes, List<Integer> unreachable) {}

    public enum State {
        /** It has the partition's state and messages up to some point. */
        COMPLETE,
        /** There is no copy, or it is still being made. */
        INCOMPLETE,
        UNKNOWN,
        /** No copy is wanted. */
        OFF;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** @param currentAsOfMs the copy has everything written before this time, and perhaps more */
    public record Copy(
            String topic,
            int partition,
            State state,
            @Nullable Integer node,
            @Nullable Long lagMs,
            @Nullable Long lagBytes,
            @Nullable Long currentAsOfMs) {
        public String name() {
            return topic.isEmpty() ? "(metadata)" : topic + "/" + partition;
        }

        /** Whether it is complete, but over a minute behind or by an unknown time. */
        public boolean isLate() {
            return state == State.COMPLETE && (lagMs == null || lagMs > MAX_LAG_MS);
        }
    }

    /** @param metadata with all topics */
    public static SiteStatus of(MetadataResponse metadata, Map<Integer, NodeFacts> nodes, long nowMs) {
        List<Site> sites = Stream.of(metadata.getActiveSite(), metadata.getStandbySite())
                .filter(name -> !name.isEmpty())
                .map(name -> site(name, metadata, nodes))
                .toList();
        Map<String, List<StandbyCopy>> reported = nodes.values().stream()
                .map(NodeFacts::report)
                .filter(Objects::nonNull)
                .flatMap(report -> report.getStandbyCopiesList().stream())
                .collect(Collectors.groupingBy(copy -> copy.getTopicUid() + "/" + copy.getPartition()));
        Copy ofMetadata = new Copy("", 0, State.OFF, null, null, null, null);
        List<Copy> copies = new ArrayList<>();
        if (!metadata.getStandbySite().isEmpty()) {
            ofMetadata = best(
                    "",
                    PartitionInfo.getDefaultInstance(),
                    reported.getOrDefault("0/0", List.of()),
                    State.UNKNOWN,
                    nowMs);
            for (TopicInfo topic : metadata.getTopicsList()) {
                for (PartitionInfo partition : topic.getPartitionsList()) {
                    State otherwise = stateWithoutReport(topic, partition, nodes);
                    List<StandbyCopy> reports = otherwise == State.OFF
                            ? List.of()
                            : reported.getOrDefault(topic.getUid() + "/" + partition.getPartition(), List.of());
                    copies.add(best(topic.getName(), partition, reports, otherwise, nowMs));
                }
            }
            copies.sort(Comparator.comparing(Copy::topic).thenComparingInt(Copy::partition));
        }
        return new SiteStatus(
                metadata.getActiveSite(),
                metadata.getStandbySite(),
                metadata.getSwitchingFrom(),
                sites,
                ofMetadata,
                copies);
    }

    /** The metadata and the partitions that should have a copy: first those without a complete one, then by falling lag. */
    public List<Copy> worstFirst() {
        return wanted().sorted(Comparator.comparing((Copy copy) -> copy.state() == State.COMPLETE)
                        .thenComparingLong(copy -> -Objects.requireNonNullElse(copy.lagMs(), Long.MAX_VALUE)))
                .toList();
    }

    public long count(State state) {
        return partitions.stream().filter(copy -> copy.state() == state).count();
    }

    /** The greatest lag; unknown if any is. */
    public @Nullable Long lagMs() {
        return total(wanted().map(Copy::lagMs).toList(), Math::max);
    }

    /** The sum of all lags; unknown if any is. */
    public @Nullable Long lagBytes() {
        return total(wanted().map(Copy::lagBytes).toList(), Long::sum);
    }

    private Stream<Copy> wanted() {
        return Stream.concat(Stream.of(metadata), partitions.stream()).filter(copy -> copy.state() != State.OFF);
    }

    private static @Nullable Long total(List<Long> figures, BinaryOperator<Long> combine) {
        return figures.stream().anyMatch(Objects::isNull)
                ? null
                : figures.stream().reduce(combine).orElse(null);
    }

    private static Site site(String name, MetadataResponse metadata, Map<Integer, NodeFacts> facts) {
        boolean active = name.equals(metadata.getActiveSite());
        List<Integer> nodes = metadata.getNodesList().stream()
                .filter(node ->
                        node.getSite().isEmpty() ? active : node.getSite().equals(name))
                .map(NodeInfo::getId)
                .sorted()
                .toList();
        return new Site(
                name,
                active,
                nodes,
                nodes.stream()
                        .filter(id ->
                                !facts.getOrDefault(id, NodeFacts.NOT_ASKED).responds())
                        .toList());
    }

    private static State stateWithoutReport(TopicInfo topic, PartitionInfo partition, Map<Integer, NodeFacts> nodes) {
        if (topic.getSettings().hasStandbyReplicas() && topic.getSettings().getStandbyReplicas() == 0) {
            return State.OFF;
        }
        return partition.getStandbyReplicasList().stream()
                        .allMatch(id ->
                                nodes.getOrDefault(id, NodeFacts.NOT_ASKED).report() != null)
                ? State.INCOMPLETE
                : State.UNKNOWN;
    }

    private static Copy best(
            String topic, PartitionInfo partition, List<StandbyCopy> reports, State otherwise, long nowMs) {
        // A deposed leader does not know of later entries, so it would understate the lag.
        long term = reports.stream().mapToLong(StandbyCopy::getTerm).reduce(partition.getLeaderTerm(), Math::max);
        Map<Integer, StandbyCopy> byNode = new TreeMap<>();
        reports.stream()
                .filter(report -> !report.hasLagBytes() || report.getTerm() == term)
                .forEach(report -> byNode.merge(
                        report.getNodeId(),
                        report,
                        (a, b) -> a.toBuilder()
                                .mergeFrom(b)
                                .setComplete(a.getComplete() && b.getComplete())
                                .build()));
        StandbyCopy copy = byNode.values().stream().reduce(BestCopy::of).orElse(null);
        if (copy == null) {
            return new Copy(topic, partition.getPartition(), otherwise, null, null, null, null);
        }
        long asOf = copy.hasLagMs() ? nowMs - copy.getLagMs() : copy.getLastEntryMs();
        return new Copy(
                topic,
                partition.getPartition(),
                copy.getComplete() ? State.COMPLETE : State.INCOMPLETE,
                copy.getNodeId(),
                copy.getComplete() && copy.hasLagMs() ? copy.getLagMs() : null,
                copy.hasLagBytes() ? copy.getLagBytes() : null,
                copy.getComplete() && asOf > 0 ? asOf : null);
    }
}
