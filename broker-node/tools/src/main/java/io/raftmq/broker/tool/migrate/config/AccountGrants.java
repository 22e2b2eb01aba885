package io.raftmq.broker.tool.migrate.config;

import io.raftmq.broker.access.Rights;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.client.User;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.NameSet;
import io.raftmq.meta.state.UserLimits;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Expresses an account's permissions as grants: prefixes for its defaults, and then each name for which those are wrong. */
final class AccountGrants {
    private static final String ALL = "*";

    private AccountGrants() {}

    static User.Grants of(Account account, Consumer<String> notes) {
        Set<String> topics = namedTopics(account, notes);
        Set<String> groups = new TreeSet<>();
        for (String topic : List.copyOf(topics)) {
            if (SystemTopic.RETRY.matches(topic)) {
                groups.add(SystemTopic.RETRY.group(topic));
                topics.add(SystemTopic.DEAD.of(SystemTopic.RETRY.group(topic)));
            }
        }
        boolean anyGroup = account.groupDefault().subscribe();
        NameSet groupGrants = corrected(
                anyGroup ? new NameSet(List.of(ALL)) : NameSet.NONE, groups, group -> anyGroup, account::mayBe);
        NameSet send = defaults(account.topicDefault().publish(), anyGroup);
        NameSet receive = defaults(account.topicDefault().subscribe(), anyGroup);
        if (!receive.hasGrants() && groupGrants.hasGrants()) {
            // Here a group implies reading its dead letters; in RocketMQ it does not.
            receive = new NameSet(List.of(NameSet.EXCEPT + SystemTopic.DEAD.of(ALL)));
        }
        Rights byDefault =
                new Rights(account.name(), false, false, false, send, receive, groupGrants, MetadataImage.EMPTY);
        return new User.Grants(
                corrected(send, topics, byDefault::maySendTo, topic -> account.mayPublish(TopicNames.toClient(topic)))
                        .patterns(),
                corrected(
                                receive,
                                topics,
                                byDefault::mayReceiveFrom,
                                topic -> account.maySubscribe(TopicNames.toClient(topic)))
                        .changed(namedDeadLetters(account, topics), List.of())
                        .patterns(),
                groupGrants.patterns());
    }

    /** Native names. Nothing can have an invalid name, so leaving out its denial grants nothing. */
    private static Set<String> namedTopics(Account account, Consumer<String> notes) {
        Set<String> topics = new TreeSet<>();
        for (String topic : account.resources().keySet()) {
            boolean isGroup = SystemTopic.RETRY.matches(topic);
            String name = isGroup ? SystemTopic.RETRY.group(topic) : topic;
            if (isGroup
                    ? UserLimits.isGroupName(name)
                    : UserLimits.isTopicName(name) && !SystemTopic.DEAD.matches(name)) {
                topics.add(TopicNames.toNative(topic));
            } else {
                notes.accept(account + ": the entry for '" + name + "' is left out: "
                        + (name.contains(ALL)
                                ? "RocketMQ has no wildcards here, so it had no effect"
                                : "the name is invalid or reserved"));
            }
        }
        return topics;
    }

    /** An entry for a dead letter queue allows all its messages. Only a grant on the exact name does that beside an exception. */
    private static List<String> namedDeadLetters(Account account, Set<String> topics) {
        return topics.stream()
                .filter(SystemTopic.DEAD::matches)
                .filter(topic -> account.resources().containsKey(TopicNames.toClient(topic))
                        && account.maySubscribe(TopicNames.toClient(topic)))
                .toList();
    }

    /** RocketMQ's default for topics does not cover retry topics. */
    private static NameSet defaults(boolean anyTopic, boolean anyGroup) {
        if (!anyTopic) {
            return NameSet.NONE;
        }
        return new NameSet(anyGroup ? List.of(ALL) : List.of(ALL, NameSet.EXCEPT + SystemTopic.RETRY.of(ALL)));
    }

    private static NameSet corrected(
            NameSet defaults, Set<String> names, Predicate<String> allowed, Predicate<String> wanted) {
        return defaults.changed(
                names.stream()
                        .filter(name -> allowed.test(name) != wanted.test(name))
                        .map(name -> wanted.test(name) ? name : NameSet.EXCEPT + name)
                        .toList(),
                List.of());
    }
}
