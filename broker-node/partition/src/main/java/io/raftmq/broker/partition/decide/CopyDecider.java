package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.decide.common.Checks;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.GroupOpener;
import io.raftmq.broker.partition.decide.common.LimitWarnings;
import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.decide.common.ProposedEntry;
import io.raftmq.broker.partition.format.ModeRecord.PutGroup;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.GroupPicture;
import io.raftmq.broker.partition.result.Copied;
import io.raftmq.broker.partition.state.Checkpoints;
import io.raftmq.broker.partition.state.Checkpoints.Found;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.CopyProgressRequest;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import org.jspecify.annotations.Nullable;

/** Copies of groups: one goes on from where another stands, or stood at a time. */
final class CopyDecider {
    /** Runs that a copy takes over, in one record of about 2 MB. What is behind them counts as never delivered. */
    static final int MAX_RUNS = 100_000;

    private final Pipeline pipeline;
    private final SpillDecider spills;
    private final LimitWarnings warnings;
    private final Checkpoints checkpoints;
    private final GroupOpener opener;

    CopyDecider(
            Pipeline pipeline,
            Checkpoints checkpoints,
            GroupOpener opener,
            SpillDecider spills,
            LimitWarnings warnings) {
        this.spills = spills;
        this.warnings = warnings;
        this.pipeline = pipeline;
        this.checkpoints = checkpoints;
        this.opener = opener;
    }

    /** @param version of the copy's subscriptions */
    Decision<Copied> decide(CopyProgressRequest request, long version, long nowMs) {
        boolean dryRun = !request.getDryRunTarget().isEmpty();
        String target = dryRun ? request.getDryRunTarget() : request.getTarget();
        Decision.Refused<Copied> refused = Checks.first(
                pipeline.refused(),
                Checks.group(request.getSource()),
                Checks.group(target),
                Checks.within("at_ms", request.getAtMs(), 0, Long.MAX_VALUE));
        if (refused != null) {
            return refused;
        }
        if (request.getSource().equals(target)) {
            return new Decision.Refused<>(ErrorCode.INVALID_ARGUMENT, "a group cannot be copied onto itself", 0);
        }
        refused = Checks.first(
                opener.refuseLite(
                        request.getSource(), "it cannot be cloned or forked; bind a new group, and reset it to a time"),
                opener.refuseLite(target, "it cannot take over another group's position"));
        if (refused != null) {
            return refused;
        }
        long time = pipeline.time(nowMs);
        Copied existing = new Copied(offsetOf(opener.find(target)), 0);
        if (existing.offset() >= 0 && (dryRun || request.getKeepExisting())) {
            return pipeline.afterAll(existing);
        }
        ConsumerGroup source = opener.find(request.getSource());
        if (source == null) {
            return pipeline.afterAll(Copied.NOTHING); // it has not been here, so the copy was not either
        }
        long atMs = pipeline.timeline().toGroup(request.getAtMs());
        if (atMs == 0 || atMs >= time) {
            if (dryRun) {
                return pipeline.afterAll(Copied.NOTHING);
            }
            if (source.outstanding().runs() > MAX_RUNS) {
                warnings.warn(
                        "copy " + target,
                        "consumer group " + target + " takes over the first " + MAX_RUNS + " of the "
                                + source.outstanding().runs() + " outstanding runs of " + source.name()
                                + "; it receives all later messages again, also those that were acked",
                        time);
            }
            return put(target, version, new Found(time, GroupPicture.of(source, MAX_RUNS)), time);
        }
        Found found = checkpoints.at(source.number(), atMs);
        if (found == null) {
            return unknown(source, request.getAtMs());
        }
        return dryRun ? pipeline.afterAll(Copied.NOTHING) : put(target, version, found, time);
    }

    /** Negative if the group has no progress here. */
    private static long offsetOf(@Nullable ConsumerGroup group) {
        if (group == null) {
            return -1;
        }
        CommittedOffset committed = group.committed();
        return Math.max(group.cursor(), committed == null ? -1 : committed.offset());
    }

    private Decision<Copied> put(String target, long version, Found found, long time) {
        if (opener.find(target) == null && opener.isFull()) {
            return opener.tooManyGroups();
        }
        PutGroup record = new PutGroup(target, version, found.picture());
        ProposedEntry entry = pipeline.append(record, time);
        ConsumerGroup made = opener.find(target);
        if (made != null) {
            spills.spill(made, time);
            spills.tails().spillExcess(made, time);
        }
        long offset =
                made == null ? -1 : Math.max(made.cursor(), found.picture().committed());
        return new Decision.Await<>(entry, new Copied(offset, found.atMs()));
    }

    private Decision<Copied> unknown(ConsumerGroup source, long atMs) {
        long earliest = checkpoints.earliest(source.number());
        return new Decision.Refused<>(
                ErrorCode.OFFSET_OUT_OF_RANGE,
                "the position of group " + source.name() + " at " + utc(atMs) + " is not known; "
                        + (earliest < 0
                                ? "only its current position is available"
                                : "the earliest known position is at " + utc(earliest)),
                0);
    }

    private static String utc(long ms) {
        return DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(LocalDateTime.ofEpochSecond(ms / 1_000, 0, ZoneOffset.UTC))
                + 'Z';
    }
}
