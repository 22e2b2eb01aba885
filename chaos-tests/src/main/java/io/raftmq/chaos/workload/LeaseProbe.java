package io.raftmq.chaos.workload;

import io.raftmq.chaos.history.History;
import io.raftmq.chaos.history.LifecycleEvent.LeaseSeen;
import io.raftmq.client.GroupDescription;
import io.raftmq.client.GroupTrace;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/** Looks for the leases of one member of a shared group. Create it before the member starts. */
final class LeaseProbe {
    /** Time for the metadata to learn of an election. */
    private static final long REPORT_NANOS = 3_000_000_000L;

    private record Lease(TopicPartition partition, long offset) {}

    private final RaftMqClient client;
    private final History history;
    private final MemberSpec member;
    private final Map<TopicPartition, Long> termsBefore;

    LeaseProbe(RaftMqClient client, History history, MemberSpec member) {
        this.client = client;
        this.history = history;
        this.member = member;
        termsBefore = terms();
    }

    /** Records what the member holds now. */
    void look() {
        long asked = history.now();
        List<Lease> leases = new ArrayList<>();
        for (String topic : member.topics()) {
            try {
                client.admin().groupProgress(member.group(), topic).forEach(progress -> find(progress, leases));
            } catch (RaftMqException missingOrUnanswered) {
                // Nothing can be said about this topic.
            }
        }
        if (leases.isEmpty()) {
            return;
        }
        LockSupport.parkNanos(REPORT_NANOS);
        Map<TopicPartition, Long> termsAfter = terms();
        for (Lease lease : leases) {
            Long before = termsBefore.get(lease.partition());
            boolean sameLeader = before != null && before.equals(termsAfter.get(lease.partition()));
            history.add(nanos -> new LeaseSeen(
                    nanos, asked, member.name(), lease.partition() + " offset " + lease.offset(), sameLeader));
        }
    }

    private void find(GroupDescription.Progress progress, List<Lease> leases) {
        for (long offset = progress.oldestOutstanding(); offset >= 0 && offset < progress.offset(); offset++) {
            if (client.admin().trace(progress.partition(), offset).groups().stream()
                    .anyMatch(this::isHeld)) {
                leases.add(new Lease(progress.partition(), offset));
            }
        }
    }

    /** A member's id is its client id with a suffix. */
    private boolean isHeld(GroupTrace trace) {
        return trace.place() == GroupTrace.Place.LEASED && trace.member().startsWith(member.name() + "-");
    }

    private Map<TopicPartition, Long> terms() {
        Map<TopicPartition, Long> terms = new HashMap<>();
        for (String topic : member.topics()) {
            try {
                Topics.partitions(client, topic).stream()
                        .filter(partition -> partition.leader() > 0)
                        .forEach(partition ->
                                terms.put(new TopicPartition(topic, partition.partition()), partition.leaderTerm()));
            } catch (RaftMqException unanswered) {
                // An unknown term counts as a leader change.
            }
        }
        return terms;
    }
}
