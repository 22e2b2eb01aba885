package io.raftmq.broker.tool.migrate;

import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.client.GroupLedger;
import io.raftmq.client.GroupLedger.Part;
import io.raftmq.client.wire.text.Counts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds the groups that may have missed copies whose originals remain. A trim moves a group's offset, so only its ledger shows that. */
final class DeletedCopies {
    private DeletedCopies() {}

    /** @param trimmed the topics of which the source retains messages whose copies are gone */
    static List<String> problems(Source source, Target target, Set<String> trimmed, List<String> ignored) {
        List<String> problems = new ArrayList<>();
        for (String group : source.groups().keySet()) {
            if (!trimmed.isEmpty()
                    && !ignored.contains(group)
                    && target.admin().describeGroup(group).isPresent()) {
                GroupLedger ledger = target.admin().groupLedger(group);
                trimmed.stream()
                        .filter(topic -> !ignored.contains(group + "@" + topic))
                        .flatMap(topic -> problem(ledger, topic).stream())
                        .forEach(problems::add);
            }
        }
        return problems;
    }

    private static Optional<String> problem(GroupLedger ledger, String topic) {
        String here = TopicNames.toNative(topic);
        String group = ledger.group();
        GroupLedger.Counts counts = ledger.counts(here);
        long lost = counts.of(Part.DELETED_FOR_SPACE) + counts.of(Part.DELETED_BY_RETENTION);
        if (lost > 0) {
            return Optional.of("group " + group + " lost " + Counts.of(lost, "message") + " of topic " + topic + " to "
                    + (counts.of(Part.DELETED_FOR_SPACE) > 0 ? "a full disk" : "retention")
                    + " here, and the source may still have them (consume them there, then add --ignore-group " + group
                    + ")");
        } else if (counts.of(Part.UNKNOWN) > 0
                || ledger.unavailable().stream().anyMatch(each -> each.topic().equals(here))) {
            return Optional.of("it is unknown whether group " + group + " received the deleted copies of topic " + topic
                    + " (see raftmq group ledger " + group + "; if it did, add --ignore-group " + group + ")");
        }
        return Optional.empty();
    }
}
