package io.raftmq.broker.tool.migrate.config;

import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.codec.AclEntry;
import io.raftmq.broker.gateway.remoting.codec.AclEntry.Action;
import io.raftmq.broker.gateway.remoting.codec.AclEntry.Resource;
import io.raftmq.broker.gateway.remoting.codec.AclEntry.Type;
import io.raftmq.client.User;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.meta.model.NameSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Expresses a user's ACL 2.0 policies as grants that allow nothing more, from any address. */
final class PolicyGrants {
    private static final String ALL = "*";
    /** RocketMQ's order: the greatest matching entry decides. */
    private static final Comparator<AclEntry> PRECEDENCE = Comparator.comparing((AclEntry entry) -> !entry.isDefault())
            .thenComparingInt(entry -> entry.resource().type() == Type.ANY
                    ? 0
                    : specificity(entry.resource().pattern()))
            .thenComparing(entry -> !entry.allows());

    private final List<AclEntry> entries;

    private PolicyGrants(List<AclEntry> entries) {
        this.entries = entries;
    }

    static User.Grants of(Collection<AclEntry> entries, Consumer<String> notes) {
        return new PolicyGrants(entries.stream()
                        .filter(entry -> isKept(entry, text -> notes.accept(entry.resource() + ": " + text)))
                        .toList())
                .grants();
    }

    private static boolean isKept(AclEntry entry, Consumer<String> notes) {
        Resource resource = entry.resource();
        if (resource.type() == Type.CLUSTER || resource.type() == Type.NAMESPACE) {
            notes.accept("left out: grants name only topics and groups");
            return false;
        } else if (!resource.isValid()) {
            notes.accept("left out: the name is invalid or reserved");
            return false;
        } else if (resource.type() == Type.TOPIC && SystemTopic.RETRY.matches(resource.pattern())) {
            notes.accept("left out: a retry topic follows its group");
            return false;
        } else if (!entry.sourceIps().isEmpty()) {
            notes.accept((entry.allows() ? "left out" : "denied for every address") + ": grants cannot be limited to "
                    + entry.sourceIps());
            return !entry.allows();
        }
        if (entry.allows() && !entry.actionsWithoutGrant().isEmpty()) {
            notes.accept("only Pub and Sub are kept; there is no grant for " + entry.actionsWithoutGrant());
        } else if (!entry.covers(Action.SUB) && decides(entry, Action.SUB)) {
            notes.accept("Sub is denied with Get, because one grant allows both");
        }
        return true;
    }

    private User.Grants grants() {
        Set<String> groups = patterns(Type.GROUP);
        Set<String> topics = patterns(Type.TOPIC);
        topics.add(TopicNames.TRACE);
        groups.forEach(group -> topics.addAll(List.of(SystemTopic.RETRY.of(group), SystemTopic.DEAD.of(group))));
        // Only a grant on its exact name allows all messages of a dead-letter topic.
        List<String> exact = patterns(Type.TOPIC).stream()
                .filter(topic -> SystemTopic.DEAD.matches(topic) && !topic.endsWith(ALL) && mayReceive(topic))
                .toList();
        return new User.Grants(
                fewest(topics, topic -> isOfOwnGroup(topic) || topic.equals(TopicNames.TRACE), this::maySend)
                        .patterns(),
                fewest(topics, this::isOfOwnGroup, this::mayReceive)
                        .changed(exact, List.of())
                        .patterns(),
                fewest(groups, group -> false, group -> allows(Type.GROUP, group, Action.SUB))
                        .patterns());
    }

    private Set<String> patterns(Type type) {
        Set<String> patterns = new TreeSet<>(List.of(ALL));
        entries.stream()
                .map(AclEntry::resource)
                .filter(resource -> resource.type() == type)
                .forEach(resource -> patterns.add(
                        type == Type.TOPIC ? TopicNames.toNative(resource.pattern()) : resource.pattern()));
        return patterns;
    }

    /** Adds each pattern for which the more general ones are wrong. Taken as a name, a prefix stands for all names that nothing more specific matches. */
    private static NameSet fewest(Set<String> patterns, Predicate<String> implied, Predicate<String> wanted) {
        NameSet set = NameSet.NONE;
        for (String pattern : patterns.stream()
                .sorted(Comparator.comparingInt(PolicyGrants::specificity))
                .toList()) {
            boolean allowed = wanted.test(pattern);
            if (set.contains(pattern, implied.test(pattern)) != allowed) {
                set = set.changed(List.of(allowed ? pattern : NameSet.EXCEPT + pattern), List.of());
            }
        }
        return set;
    }

    /** A group's consumers fill its retry and dead-letter topics by sending messages back. */
    private boolean maySend(String topic) {
        return isOfOwnGroup(topic)
                || (!SystemTopic.RETRY.matches(topic) && allows(Type.TOPIC, TopicNames.toClient(topic), Action.PUB));
    }

    private boolean mayReceive(String topic) {
        return SystemTopic.RETRY.matches(topic)
                ? isOfOwnGroup(topic)
                : allows(Type.TOPIC, TopicNames.toClient(topic), Action.SUB);
    }

    private boolean isOfOwnGroup(String topic) {
        String group = SystemTopic.groupOf(topic);
        return group != null && allows(Type.GROUP, group, Action.SUB);
    }

    private boolean allows(Type type, String name, Action action) {
        return entries.stream()
                .filter(entry -> entry.resource().matches(type, name) && decides(entry, action))
                .max(PRECEDENCE)
                .filter(AclEntry::allows)
                .isPresent();
    }

    private static boolean decides(AclEntry entry, Action action) {
        return entry.covers(action) || (action == Action.SUB && !entry.allows() && entry.covers(Action.GET));
    }

    private static int specificity(String pattern) {
        return pattern.endsWith(ALL) ? pattern.length() : Integer.MAX_VALUE;
    }
}
