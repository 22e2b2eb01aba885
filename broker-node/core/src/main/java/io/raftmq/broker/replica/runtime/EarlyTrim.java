package io.raftmq.broker.replica.runtime;

import io.raftmq.broker.metrics.BrokerCounters;
import io.raftmq.broker.partition.PartitionMachine;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.Outcome;
import io.raftmq.broker.partition.model.Retention;
import io.raftmq.broker.partition.result.Trimmed;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes a partition's oldest messages for lack of disk space, and accounts for them.
 *
 * @param consumedBelow the Raft index below which messages go if every group has consumed them
 * @param forcedBelow the Raft index below which all go
 */
public record EarlyTrim(Audience audience, long consumedBelow, long forcedBelow) {
    private static final Logger LOG = LoggerFactory.getLogger(EarlyTrim.class);

    void apply(LeaderContext leader, BrokerCounters counters) {
        PartitionMachine machine = leader.machine();
        long below = Math.max(
                forcedBelow,
                Math.min(consumedBelow, audience.consumedEntries(machine).end()));
        long start = leader.leader().logStartOffset();
        long owedFrom = Math.max(start, audience.consumedOffset(machine));
        if (leader.leader()
                                .decideTrim(
                                        new Retention(-1, -1, below),
                                        () -> Audience.firstVersions(audience.registered(), audience.topic()),
                                        leader.nowMs())
                        instanceof Decision.Await<Trimmed> trim
                && trim.answer().logStart() > start) {
            long end = trim.answer().logStart();
            Map<String, Long> lost = new TreeMap<>(trim.answer().skipped());
            lost.keySet().removeIf(audience.subscribes().negate());
            audience.unstarted(machine).forEach(group -> lost.putIfAbsent(group, end - start));
            Set<String> inLedgers =
                    lost.keySet().stream().filter(leader.leader()::hasLedger).collect(Collectors.toSet());
            trim.entry().whenSettled(outcome -> {
                // The next leader may commit it, and a loss must not go unreported.
                if (outcome == Outcome.APPLIED || outcome == Outcome.UNKNOWN) {
                    long unconsumed = Math.max(0, end - owedFrom);
                    counters.skipped().add(lost);
                    counters.earlyDeletions()
                            .add(
                                    audience.topic(),
                                    end - start,
                                    unconsumed,
                                    lost,
                                    inLedgers,
                                    leader.machine().timeline().toClock(leader.nowMs()));
                    LOG.warn(
                            "disk: {} offsets {} to {} of partition {} of topic {} before their retention ended, because a majority of its replicas is short of space; unconsumed: {}, by group: {}",
                            outcome == Outcome.APPLIED ? "deleted" : "may have deleted",
                            start,
                            end - 1,
                            leader.group().id().partition(),
                            audience.topic(),
                            unconsumed,
                            lost);
                }
                if (outcome == Outcome.APPLIED && trim.answer().stoppedShort()) {
                    leader.continueWith(next -> apply(next, counters));
                }
            });
        }
        leader.carryForwardUrgently();
    }
}
