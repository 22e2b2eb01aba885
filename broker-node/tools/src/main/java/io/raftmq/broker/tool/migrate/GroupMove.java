package io.raftmq.broker.tool.migrate;

import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.client.GroupDescription;
import io.raftmq.client.cli.support.Migration;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.FetchOffsetResponse;
import io.raftmq.meta.record.FeatureLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** {@code migrate group}: translates a stopped group's offsets. Everything is checked before anything is changed. */
final class GroupMove {
    /** Lets the broker store the retries of checkpoints that it has just passed, and shows consumers that only a proxy knows. */
    private static final long POP_SETTLE_MS = 500;

    private final Migration.Job job;
    private final Source source;
    private final Target target;
    private final String group;
    private final boolean allowRepeats;
    private final Migration.@Nullable Clients clients;

    GroupMove(
            Migration.Job job,
            Source source,
            Target target,
            String group,
            Migration.@Nullable Clients clients,
            boolean allowRepeats) {
        this.job = job;
        this.source = source;
        this.target = target;
        this.group = group;
        this.clients = clients;
        this.allowRepeats = allowRepeats;
    }

    void run() {
        try {
            move();
        } catch (MigrationException e) {
            throw new MigrationException("group " + group + " was not moved: " + e.getMessage());
        }
    }

    private void move() {
        Source.Group settings = source.groups().get(group);
        if (settings == null) {
            throw new MigrationException("RocketMQ has no such group; raftmq migrate plan lists its groups");
        }
        boolean bound = !settings.liteParent().isEmpty();
        if (bound && clients == Migration.Clients.CLASSIC) {
            throw new MigrationException("it is bound to lite topics, which only gRPC clients consume");
        }
        requireStopped();
        SourceOffsets offsets = new SourceOffsets(source);
        SortedSet<String> topics = topics(settings, offsets);
        Map<String, Boolean> modes = source.popByTopic(group);
        boolean popMode = modes.containsValue(true);
        boolean withPop = clients != Migration.Clients.CLASSIC
                || popMode
                || source.mayPopByDefault()
                || !PopState.retryTopics(group, offsets).isEmpty();
        PopState pop = new PopState(source, withPop && !bound ? Set.of(group) : Set.of(), offsets);
        boolean classic = isClassic(settings, popMode, pop, offsets);
        if (!classic || pop.hasPopped(group, offsets)) {
            RocketMqMigration.pause(POP_SETTLE_MS);
        }
        List<PopState.Place> unfinished = unfinished(pop, topics, requireUnchanged(offsets));
        List<LiteMove> liteMoves = topics.stream()
                .flatMap(topic -> planLite(topic, settings, offsets, unfinished == null).stream())
                .toList();
        Set<String> byQueue = new TreeSet<>(topics);
        liteMoves.forEach(move -> byQueue.remove(move.partition().topic().name()));
        List<Layout> layouts = layouts(byQueue, classic, offsets);
        List<Move> moves = layouts.stream()
                .flatMap(layout -> layout.links().stream())
                .map(link -> plan(link, offsets, unfinished == null))
                .toList();
        PopHandover handover =
                new PopHandover(source, target, group, classic, unfinished == null ? List.of() : unfinished);
        Journal journal = new Journal(target);
        if (handover.size() > 0
                && !allowRepeats
                && topics.stream().anyMatch(topic -> journal.find(group, topic) != null)) {
            throw new MigrationException("it has moved before. To deliver its " + handover.size()
                    + " unfinished messages again, add --allow-repeats");
        }
        requireStopped();
        requireUnchanged(offsets);

        if (bound) {
            CopiedSettings.bind(group, settings, target);
        }
        register(classic, Stream.concat(topics.stream(), layouts.stream().map(Layout::topic)));
        CopiedSettings.ofGroup(group, settings, target, job.warn());
        if (classic && !modes.isEmpty()) {
            copyRequestModes(modes, topics);
        }
        moves.forEach(move -> setOffset(classic, move.link().partition(), move.offset()));
        layouts.forEach(layout -> startInOtherPartitions(classic, layout));
        for (LiteMove move : liteMoves) {
            if (settings.isSelective()) {
                move.setPositions(group);
            } else {
                setOffset(classic, move.partition(), move.offset());
            }
        }
        handover.run();
        journal.add(Stream.concat(
                        moves.stream().map(move -> move.link().partition()),
                        liteMoves.stream().map(LiteMove::partition))
                .map(TargetPartition::topic)
                .distinct()
                .map(topic -> new Journal.Entry(
                        group, topic.uid(), classic, offsets.sum(group, TopicNames.toClient(topic.name())), withPop))
                .toList());
        try {
            UnmovedGroups.mark(source, target, topics);
        } catch (RuntimeException e) {
            job.warn()
                    .accept("the list of groups that have not moved is left for the mirror to update: "
                            + e.getMessage());
        }
        job.out().accept(new MoveReport(moves, liteMoves).shown(group, name(classic), handover.size()));
    }

    /** The selected topics in which the group has offsets, without its retry topics. */
    private SortedSet<String> topics(Source.Group settings, SourceOffsets offsets) {
        SortedSet<String> topics = job.topics().isEmpty() ? source.topics() : RocketMqMigration.selected(job, source);
        List<String> missing = job.topics().isEmpty() ? RocketMqMigration.mirrored(target, topics) : List.of();
        if (!missing.isEmpty()) {
            throw new MigrationException(
                    "topic " + missing.get(0)
                            + " is mirrored, but the source does not list it now. Start its brokers, or name the group's topics with --topic");
        }
        topics.removeIf(topic -> SystemTopic.RETRY.matches(topic) || !offsets.reads(group, topic));
        if (!settings.liteParent().isEmpty()) {
            topics.retainAll(Set.of(settings.liteParent()));
        }
        if (topics.isEmpty()) {
            throw new MigrationException(
                    "it has no offsets at the source. A broadcast or unused group needs only the new address."
                            + " If the source's master has changed, the offsets may be only on the former one");
        }
        return topics;
    }

    /** RocketMQ does not store a group's kind of client. Only classic consumers have a request mode, or read the plain retry topic. */
    private boolean isClassic(Source.Group settings, boolean popMode, PopState pop, SourceOffsets offsets) {
        GroupDescription here = target.admin()
                .describeGroup(group)
                .filter(known -> !known.subscriptions().isEmpty())
                .orElse(null);
        boolean pulled = !offsets.of(group, SystemTopic.RETRY.of(group)).isEmpty();
        boolean popped = pop.hasPopped(group, offsets);
        boolean classic;
        if (!settings.liteParent().isEmpty()) {
            classic = false;
        } else if (clients != null || popMode) {
            classic = clients != Migration.Clients.GRPC;
        } else if (pop.unknown() != null || (pulled && popped)) {
            throw new MigrationException(
                    "RocketMQ does not show which clients it has; add --clients classic or --clients grpc");
        } else {
            classic = pulled || !(popped || settings.fifo() || (here != null && !here.classic()));
        }
        if (here != null && (here.classic() != classic || (!classic && here.mode() != GroupDescription.Mode.SHARED))) {
            throw new MigrationException("it exists here, but not for " + name(classic) + " clients. Try --clients "
                    + name(!classic) + "; consumers of either kind can continue it afterwards");
        }
        return classic;
    }

    private static String name(boolean classic) {
        return classic ? "classic" : "grpc";
    }

    /** Null if they cannot be listed, and the group is to start at the oldest copies instead. */
    private @Nullable List<PopState.Place> unfinished(PopState pop, Set<String> topics, SourceOffsets offsets) {
        String why = pop.unknown();
        try {
            if (why == null) {
                return pop.unfinished(group, topics, offsets);
            }
        } catch (IllegalStateException e) {
            why = e.getMessage();
        }
        if (!allowRepeats) {
            throw new MigrationException("its unfinished POP messages cannot be listed: " + why
                    + ". To start it at the oldest copies instead, add --allow-repeats");
        }
        job.warn()
                .accept("group " + group
                        + " starts at the oldest copies, because its unfinished POP messages cannot be listed: " + why);
        return null;
    }

    private SourceOffsets requireUnchanged(SourceOffsets before) {
        SourceOffsets now = new SourceOffsets(source);
        for (String topic : now.topics(group)) {
            if (now.hasChanged(group, topic, before.sum(group, topic))) {
                throw new MigrationException("its offsets in topic " + topic
                        + " still change at the source; stop all its consumers, and try again");
            }
        }
        return now;
    }

    private void requireStopped() {
        SortedSet<String> there = source.consumers(group);
        if (!there.isEmpty()) {
            throw new MigrationException("it has " + there.size() + " live consumers at the source, such as "
                    + there.first() + "; stop them first");
        }
        List<String> here = target.admin().describeGroup(group).stream()
                .flatMap(known -> known.members().stream())
                .filter(member -> !member.equals(target.checkpointGroup()))
                .toList();
        if (!here.isEmpty()) {
            throw new MigrationException("it already has live consumers here, such as " + here.get(0));
        }
    }

    private List<Layout> layouts(Set<String> topics, boolean classic, SourceOffsets offsets) {
        SortedSet<String> all = new TreeSet<>(topics);
        String retries = SystemTopic.RETRY.of(group);
        if (source.topics().contains(retries)) {
            if (classic) {
                all.add(retries);
            } else if (offsets.backlog(
                            source, group, retries, source.route(retries).queues())
                    > 0) {
                throw new MigrationException("gRPC consumers cannot receive what waits in " + retries
                        + "; let a classic consumer finish that at the source first");
            }
        }
        List<Layout> layouts = new ArrayList<>();
        for (String topic : all) {
            Layout layout = Layout.read(target, topic, source.route(topic).queues());
            requireMirrored(topic, layout.unassigned());
            if (!classic && SystemTopic.DLQ.matches(topic)) {
                job.warn()
                        .accept("to receive the copies of " + topic + ", gRPC consumers must also subscribe to "
                                + TopicNames.toNative(topic) + ", unless its group is classic");
            }
            layouts.add(layout);
        }
        return layouts;
    }

    private static void requireMirrored(String topic, List<SourceQueue> unassigned) {
        if (!unassigned.isEmpty()) {
            throw new MigrationException("queue " + unassigned.get(0) + " of topic " + topic
                    + " is not mirrored yet. Mirror it, or name the group's current topics with --topic");
        }
    }

    /** Empty if the topic is mirrored queue by queue. */
    private List<LiteMove> planLite(String topic, Source.Group settings, SourceOffsets offsets, boolean fromOldest) {
        List<SourceQueue> queues = source.route(topic).queues();
        LiteParent parent = LiteParent.find(source, target, topic, queues);
        if (parent == null && settings.liteParent().isEmpty()) {
            return List.of();
        } else if (parent == null) {
            throw new MigrationException(LiteParent.notMirrored(topic));
        }
        requireMirrored(topic, parent.unassigned(queues));
        List<LiteMove> moves = LiteMove.plan(source, target, parent, group, settings, offsets);
        if (!allowRepeats) {
            moves.forEach(move -> move.requireNoRepeats(group));
        } else if (fromOldest) {
            moves.forEach(LiteMove::startAtOldest);
        }
        return moves;
    }

    private Move plan(Layout.Link link, SourceOffsets offsets, boolean fromOldest) {
        Continuity.check(source, link, link.position());
        long start = source.start(link.topic(), link.queue());
        // A queue without an offset is read from its start, which cannot lose a message.
        long wanted = Math.max(0, offsets.of(group, link.topic(), link.queue()));
        boolean rewound = !link.position().history().rewinds().isEmpty();
        if (rewound) {
            wanted = Math.min(wanted, source.end(link.topic(), link.queue()));
        }
        if (link.position().next() < wanted) {
            throw new MigrationException("the mirror of " + link + " is at offset "
                    + link.position().next() + ", behind the group's " + wanted + "; let it catch up and try again");
        }
        Move move = Move.translate(link, wanted, Math.max(start, wanted));
        if (fromOldest && !SystemTopic.RETRY.matches(link.topic())) {
            long oldest = link.partition().bounds().getLogStartOffset();
            return new Move(link, wanted, oldest, move.repeats() + move.offset() - oldest);
        }
        if (move.repeats() > 0 && !allowRepeats) {
            throw new MigrationException((rewound
                            ? "the source lost messages whose copies are in " + link.partition()
                            : "producers wrote to " + link.partition() + " before the group's offset was copied")
                    + ". To miss none of those messages it must receive up to " + move.repeats()
                    + " others again; add --allow-repeats");
        }
        long existing = link.partition().positionOf(group);
        if (existing > move.offset() && !allowRepeats) {
            throw new MigrationException("it is already at offset " + existing + " of " + link.partition()
                    + ", so it has probably moved. To" + " set it back to " + move.offset() + ", add --allow-repeats");
        }
        return move;
    }

    private void register(boolean classic, Stream<String> sourceTopics) {
        List<String> topics =
                sourceTopics.distinct().sorted().map(TopicNames::toNative).toList();
        if (classic) {
            target.registerGroup(group, topics);
        } else {
            target.registerSharedGroup(group, topics);
        }
    }

    /** Here a topic without a mode follows the group's others. One that was pulled is set to PULL, as its listener may be too slow for POP. */
    private void copyRequestModes(Map<String, Boolean> atSource, Set<String> topics) {
        if (target.admin().describeCluster().featureLevel() < FeatureLevel.POP) {
            job.warn()
                    .accept("the request modes of group " + group + " need feature level " + FeatureLevel.POP
                            + ", so it pulls here");
            return;
        }
        Map<String, Boolean> modes = new TreeMap<>(atSource);
        modes.keySet().retainAll(topics);
        if (!source.mayPopByDefault()) {
            topics.forEach(topic -> modes.putIfAbsent(topic, false));
        }
        modes.forEach((topic, pop) -> target.setRequestMode(group, TopicNames.toNative(topic), pop));
        if (modes.containsValue(true) && modes.containsValue(false)) {
            job.warn()
                    .accept(
                            "group " + group
                                    + " pops only some of its topics. Here it pulls until mqadmin setConsumeMode has set all to POP");
        }
    }

    private void setOffset(boolean classic, TargetPartition partition, long offset) {
        if (classic) {
            partition.setOffset(group, offset);
            return;
        }
        // A leader that has not heard of the group yet resets it in the wrong mode.
        target.await(partition + " knows group " + group, () -> {
            long set = target.admin().resetOffset(group, partition.place(), offset);
            FetchOffsetResponse stored = partition.offsetOf(group);
            return stored.hasShared() && stored.getShared().getCursor() == set;
        });
    }

    /** Partitions that mirror no queue hold only what producers sent here, which the group has not seen. */
    private void startInOtherPartitions(boolean classic, Layout layout) {
        for (int number :
                layout.links().isEmpty() ? Set.<Integer>of() : layout.free().keySet()) {
            TargetPartition partition = new TargetPartition(
                    target, layout.links().get(0).partition().topic(), number);
            if (partition.positionOf(group) < 0) {
                setOffset(classic, partition, partition.bounds().getLogStartOffset());
            }
        }
    }
}
