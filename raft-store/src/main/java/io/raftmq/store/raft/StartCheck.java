package io.raftmq.store.raft;

import io.raftmq.store.GroupId;
import io.raftmq.store.commitlog.CommitLog;
import io.raftmq.store.commitlog.api.GroupLog;
import io.raftmq.store.commitlog.api.LogFullException;
import io.raftmq.store.state.RocksGroupState;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Whether what a replica has on disk fits together. If not it must not vote: it would, as if it remembered. */
final class StartCheck {
    private static final Logger LOG = LoggerFactory.getLogger(StartCheck.class);

    private StartCheck() {}

    /** Why the group's log or vote must not be used, if so. */
    static Optional<String> damage(GroupId group, CommitLog commitLog) {
        Optional<String> damaged = commitLog.damage(group);
        if (damaged.isPresent()) {
            return damaged.map(why -> "the log is damaged: " + why);
        }
        if (commitLog.votes().damaged(group)) {
            return Optional.of("the vote is damaged");
        }
        return Optional.empty();
    }

    /** Finishes what a crash cut short: an install, a trim, or the write of a new term. */
    static void finish(GroupId group, RocksGroupState state, SnapshotMark mark, CommitLog commitLog) {
        GroupLog log = commitLog.group(group);
        if (state.appliedIndex() == mark.importedUpTo() && (mark.supersedes(log) || log.lastIndex() < mark.index())) {
            log.reset(mark.index() + 1);
        }
        if (contradiction(state, mark, log).isPresent()) {
            return;
        }
        if (log.term(mark.index()) == mark.term()) {
            try {
                log.truncatePrefix(mark.index());
            } catch (LogFullException e) {
                LOG.warn("{}: trimmed entries stay on the disk until the next trim: {}", group, e.getMessage());
            }
        }
        // A candidate raises its term before it writes it, and may take entries from that term's leader in between.
        long term = Math.max(log.term(log.lastIndex()), state.appliedTerm());
        if (commitLog.votes().read(group).term() < term) {
            commitLog.votes().write(group, term, "");
        }
    }

    /**
     * The index up to which the log is known to be committed. An installed state can be ahead of the log, whose entries after the mark
     * may then be a former leader's.
     */
    static long committedInLog(RocksGroupState state, SnapshotMark mark, GroupLog log) {
        long applied = state.appliedIndex();
        return applied > mark.index() && log.term(applied) == state.appliedTerm() ? applied : mark.index();
    }

    /** Why state, mark and log contradict each other, if they do. */
    static Optional<String> contradiction(RocksGroupState state, SnapshotMark mark, GroupLog log) {
        return hasLostEnd(state, mark, log)
                ? Optional.of("the state holds entry " + state.appliedIndex() + ", but the log ends at "
                        + log.lastIndex() + ": the log lost entries")
                : unusableState(state, mark, log, state.appliedIndex() > mark.importedUpTo());
    }

    static boolean hasLostEnd(RocksGroupState state, SnapshotMark mark, GroupLog log) {
        return state.appliedIndex() > Math.max(log.lastIndex(), Math.max(mark.importedUpTo(), mark.index()));
    }

    /** The contradictions that lost entries do not explain. */
    static Optional<String> unusableState(RocksGroupState state, SnapshotMark mark, GroupLog log) {
        return unusableState(state, mark, log, true);
    }

    /** @param logIsFinal false if a leader may yet replace the entries that an installed state refers to */
    private static Optional<String> unusableState(
            RocksGroupState state, SnapshotMark mark, GroupLog log, boolean logIsFinal) {
        long applied = state.appliedIndex();
        if (applied < mark.index()) {
            return Optional.of("the state ends at " + applied + ", but the log was let go of up to " + mark.index());
        }
        if (mark.index() < log.firstIndex() - 1) {
            return Optional.of("the log begins at " + log.firstIndex() + ", but the state knows only of a trim to "
                    + mark.index() + ": the state was lost");
        }
        long termInLog = log.term(applied);
        if (logIsFinal && termInLog != 0 && termInLog != state.appliedTerm()) {
            return Optional.of("entry " + applied + " has term " + termInLog + " in the log and " + state.appliedTerm()
                    + " in the state");
        }
        return Optional.empty();
    }
}
