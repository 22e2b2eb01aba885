package io.raftmq.store.raft;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.raftmq.store.FaultHandler;
import io.raftmq.store.GroupId;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.commitlog.CommitLog;
import io.raftmq.store.commitlog.api.GroupLog;
import io.raftmq.store.state.StateStore;
import java.nio.file.Path;

/** Leaves a stopped node's replica as if it had installed a snapshot, and then received only a part of the log. */
public final class IncompleteCopies {
    private IncompleteCopies() {}

    /** The log ends before the first entry that contains the text. */
    public static void cutBefore(Path dataDir, GroupId id, String text) {
        RaftStoreOptions options =
                RaftStoreOptions.of(dataDir.resolve("store"), "test", new PeerAddress("127.0.0.1", 1, 0));
        FaultHandler faults = (what, cause) -> {
            throw new AssertionError(what, cause);
        };
        try (CommitLog commitLog = CommitLog.open(options.commitLog().withSegments(16 << 20, 1 << 20), faults);
                StateStore state = StateStore.open(GroupHost.stateOptions(options), faults, commitLog::sync)) {
            GroupLog log = commitLog.group(id);
            long index = log.firstIndex();
            while (!ISO_8859_1.decode(log.read(index).payload()).toString().contains(text)) {
                index++;
            }
            GroupConfiguration first = log.firstIndex() > 1
                    ? SnapshotMark.read(state, id).lastIncluded()
                    : ConfigurationCodec.decode(log.read(1).payload());
            state.writeLocal(id, new SnapshotMark(first, state.group(id).appliedIndex())::write);
            state.flush();
            log.truncatePrefix(first.index() + 1);
            log.truncateSuffix(index - 1);
        }
    }
}
