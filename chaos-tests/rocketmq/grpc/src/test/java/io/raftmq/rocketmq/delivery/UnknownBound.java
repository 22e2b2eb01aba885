package io.raftmq.rocketmq.delivery;

import io.raftmq.client.Admin;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.TopicDescription;
import java.util.List;

/**
 * How many of a topic's messages a classic group's ledger may count as unknown: those sent before the group's first commit, and only
 * if a leader has changed.
 */
final class UnknownBound {
    private final Admin admin;
    private final String group;
    private final String topic;
    private List<Long> firstTerms = List.of();
    private boolean committed;
    private long sentBeforeCommit;

    UnknownBound(Admin admin, String group, String topic) {
        this.admin = admin;
        this.group = group;
        this.topic = topic;
    }

    /** Call after each send. */
    void sent() {
        if (committed) {
            return;
        }
        try {
            if (++sentBeforeCommit == 1) {
                firstTerms = terms();
            }
            committed = admin.groupProgress(group, topic).stream().allMatch(each -> each.offset() >= 0);
        } catch (RaftMqException unavailable) {
            // The next send checks again.
        }
    }

    long get() {
        return terms().equals(firstTerms) ? 0 : sentBeforeCommit;
    }

    private List<Long> terms() {
        return admin.describeTopic(topic).orElseThrow().partitions().stream()
                .map(TopicDescription.Partition::leaderTerm)
                .toList();
    }
}
