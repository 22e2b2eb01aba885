package io.raftmq.meta.model;

import io.raftmq.client.wire.proto.GroupMode;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A consumer group and what it is subscribed to. Its members are not here: they come and go in the memory of the
 * metadata group's leader.
 *
 * @param name its name
 * @param mode how it consumes
 * @param firstVersion the version it was made with, above every version of a deleted group of the same name
 * @param version the subscriptions' version, rising with each change
 * @param revision the application's own number of the subscriptions; 0 = none
 * @param subscriptions the topics that it consumes, each with its newest filter; "*" = everything
 * @param seen each of these topics as it was when the group subscribed to it; unknown of old groups
 * @param copyOf identifies the clone, fork or recovery that created the group, until its first member joins; else empty
 * @param classic whether its members are RocketMQ clients, which divide the partitions among themselves
 * @param storedSets see {@link #sets()}
 * @param takenOver whether it has had both classic and other consumers, and so may have retries and dead letters of both kinds
 * @param formerTopics the topics that have left its subscriptions, oldest first
 */
public record ConsumerGroup(
        String name,
        GroupMode mode,
        long firstVersion,
        long version,
        long revision,
        SortedMap<String, String> subscriptions,
        SortedMap<String, TopicSeen> seen,
        String copyOf,
        boolean classic,
        SubscriptionSets storedSets,
        boolean takenOver,
        List<String> formerTopics) {
    private static final int CHARS_OF_AN_ENTRY = 200;
    private static final SharedMaps<String> FILTERS = new SharedMaps<>();
    private static final SharedMaps<TopicSeen> SEEN = new SharedMaps<>();

    /** In {@link #copyOf}: a recovery made the group from its partitions, which do not tell queue-bound from exclusive. */
    public static final String RECOVERED = "recovered";

    public ConsumerGroup {
        subscriptions = FILTERS.copyOf(subscriptions);
        seen = SEEN.copyOf(seen);
        formerTopics = List.copyOf(formerTopics);
    }

    /** A group whose members do not differ. */
    public ConsumerGroup(
            String name,
            GroupMode mode,
            long firstVersion,
            long version,
            long revision,
            SortedMap<String, String> subscriptions,
            SortedMap<String, TopicSeen> seen,
            String copyOf,
            boolean classic) {
        this(
                name,
                mode,
                firstVersion,
                version,
                revision,
                subscriptions,
                seen,
                copyOf,
                classic,
                SubscriptionSets.NONE,
                false,
                List.of());
    }

    /** A group that is not an unused copy. */
    public ConsumerGroup(
            String name,
            GroupMode mode,
            long firstVersion,
            long version,
            long revision,
            SortedMap<String, String> subscriptions,
            SortedMap<String, TopicSeen> seen) {
        this(name, mode, firstVersion, version, revision, subscriptions, seen, "", false);
    }

    /** Whether the group was subscribed to the topic before it had that partition: all that lies there is for it. */
    public boolean awaited(Topic topic, int partition) {
        TopicSeen then = seen.get(topic.name());
        return then != null && then.isBefore(topic.uid(), partition);
    }

    /**
     * The subscriptions of its members. They are not stored while all members have {@link #subscriptions}, except for a classic group,
     * whose topics also come from commits and tools.
     */
    public SubscriptionSets sets() {
        if (storedSets.version() == 0 && !classic) {
            return SubscriptionSets.of(version, subscriptions);
        }
        return storedSets.version() == version ? storedSets : storedSets.supersede(version);
    }

    /** The group with these sets, at their version. */
    public ConsumerGroup withSets(
            SubscriptionSets sets,
            long newRevision,
            SortedMap<String, String> newSubscriptions,
            Function<String, TopicSeen> now) {
        boolean implied =
                classic ? sets.entries().isEmpty() : sets.equals(SubscriptionSets.of(sets.version(), newSubscriptions));
        return changed(copy -> {
            copy.version = sets.version();
            copy.revision = newRevision;
            copy.subscriptions = newSubscriptions;
            copy.seen = seen(newSubscriptions, now);
            copy.storedSets = implied ? SubscriptionSets.NONE : sets;
        });
    }

    /** The topics in which it may have dead letters. */
    public List<String> deadLetterTopics() {
        return Stream.concat(subscriptions.keySet().stream(), formerTopics.stream())
                .toList();
    }

    public ConsumerGroup withFormerTopics(List<String> topics) {
        return changed(copy -> copy.formerTopics = topics);
    }

    /** About what the subscriptions take in memory, in characters. */
    public long subscribedChars() {
        return Math.max(
                chars(subscriptions),
                storedSets.entries().stream()
                        .mapToLong(entry -> chars(entry.filters()))
                        .sum());
    }

    private static long chars(Map<String, String> filters) {
        return filters.entrySet().stream()
                .mapToLong(each -> CHARS_OF_AN_ENTRY
                        + each.getKey().length()
                        + each.getValue().length())
                .sum();
    }

    /** Whether the metadata group assigns this group's partitions to its members. */
    public boolean isAssigned() {
        return !classic && (mode == GroupMode.QUEUE_BOUND || mode == GroupMode.EXCLUSIVE);
    }

    /** The same, but that it has seen all its topics, those it did not know of {@code now}. */
    public ConsumerGroup seeing(Function<String, TopicSeen> now) {
        return seen.size() == subscriptions.size() ? this : withSeen(seen(subscriptions, now));
    }

    /** The same, with the uids of the topics that were created after it subscribed. All their partitions stay awaited. */
    public ConsumerGroup identifying(Function<String, TopicSeen> now) {
        SortedMap<String, TopicSeen> all = new TreeMap<>(seen);
        all.replaceAll((topic, then) ->
                then.uid() == 0 ? new TopicSeen(now.apply(topic).uid(), 0) : then);
        return withSeen(all);
    }

    /** Whether the group has known an earlier topic of that name. */
    public boolean isRecreated(Topic topic) {
        TopicSeen then = seen.get(topic.name());
        return then != null && then.uid() != 0 && then.uid() != topic.uid();
    }

    private ConsumerGroup withSeen(SortedMap<String, TopicSeen> newSeen) {
        return changed(copy -> copy.seen = newSeen);
    }

    private SortedMap<String, TopicSeen> seen(SortedMap<String, String> of, Function<String, TopicSeen> now) {
        SortedMap<String, TopicSeen> all = new TreeMap<>();
        of.keySet().forEach(topic -> {
            TopicSeen then = seen.get(topic);
            all.put(topic, then == null ? now.apply(topic) : then);
        });
        return all;
    }

    /**
     * The next version, with other subscriptions.
     *
     * @param now the topics as they are, of those that are new to the group
     */
    public ConsumerGroup with(
            long newRevision, SortedMap<String, String> newSubscriptions, Function<String, TopicSeen> now) {
        return changed(copy -> {
            copy.version = version + 1;
            copy.revision = newRevision;
            copy.subscriptions = newSubscriptions;
            copy.seen = seen(newSubscriptions, now);
        });
    }

    /** The group once a member has joined it. */
    public ConsumerGroup joined() {
        return copyOf.isEmpty() ? this : changed(copy -> copy.copyOf = "");
    }

    /** The same for a native member. The first one after a recovery decides between queue-bound and exclusive. */
    public ConsumerGroup joinedIn(GroupMode wanted) {
        return copyOf.equals(RECOVERED) && isAssigned() && wanted == GroupMode.EXCLUSIVE
                ? changed(copy -> {
                    copy.mode = wanted;
                    copy.copyOf = "";
                    copy.classic = false;
                })
                : joined();
    }

    /** The same as a classic group in that mode. */
    public ConsumerGroup asClassic(GroupMode newMode) {
        return changed(copy -> {
            copy.mode = newMode;
            copy.classic = true;
        });
    }

    private ConsumerGroup changed(Consumer<Builder> change) {
        Builder copy = new Builder();
        change.accept(copy);
        return copy.build();
    }

    /** Starts with the values of this record. */
    private final class Builder {
        String name = name();
        GroupMode mode = mode();
        long firstVersion = firstVersion();
        long version = version();
        long revision = revision();
        SortedMap<String, String> subscriptions = subscriptions();
        SortedMap<String, TopicSeen> seen = seen();
        String copyOf = copyOf();
        boolean classic = classic();
        SubscriptionSets storedSets = storedSets();
        boolean takenOver = takenOver();
        List<String> formerTopics = formerTopics();

        ConsumerGroup build() {
            return new ConsumerGroup(
                    name,
                    mode,
                    firstVersion,
                    version,
                    revision,
                    subscriptions,
                    seen,
                    copyOf,
                    classic,
                    storedSets,
                    takenOver,
                    formerTopics);
        }
    }
}
