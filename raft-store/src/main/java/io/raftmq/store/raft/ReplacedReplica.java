package io.raftmq.store.raft;

import io.raftmq.store.GroupId;
import io.raftmq.store.StateReader;
import io.raftmq.store.commitlog.api.GroupLog;
import io.raftmq.store.commitlog.api.LogRecord;
import java.nio.ByteBuffer;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/** What a node holds of a group that a restore is to replace; that may be nothing. Blocks. */
public final class ReplacedReplica {
    private final HostResources host;
    private final GroupId id;
    private final Runnable eraser;

    ReplacedReplica(HostResources host, GroupId id, Runnable eraser) {
        this.host = host;
        this.id = id;
        this.eraser = eraser;
    }

    /** Whether it is marked as corrupt, or a recovery has set it aside. */
    public boolean isUnusable() {
        return SetAsideMark.isOn(host.state(), id)
                || QuarantineMark.read(host.state(), id).isPresent();
    }

    public StateReader state() {
        return host.state().group(id);
    }

    /** Whether a data entry that the state has not applied matches. The replica must be stopped. */
    public boolean hasUnapplied(Predicate<ByteBuffer> payload) {
        if (!hasLog()) {
            return false;
        }
        GroupLog log = host.commitLog().group(id);
        return LongStream.rangeClosed(
                        Math.max(log.firstIndex(), host.state().group(id).appliedIndex() + 1), log.lastIndex())
                .mapToObj(log::read)
                .anyMatch(entry -> entry.kind() == LogRecord.Kind.DATA
                        && entry.payload().hasRemaining()
                        && payload.test(entry.payload()));
    }

    /** Erases the stopped replica, even one that was set aside, unless the restore with this term has written it. */
    public void eraseBefore(long term) {
        if (hasLog() && StartCheck.damage(id, host.commitLog()).isEmpty()) {
            GroupLog log = host.commitLog().group(id);
            if (log.lastIndex() > 0 && log.term(log.lastIndex()) == term) {
                return;
            }
        }
        eraser.run();
    }

    private boolean hasLog() {
        return host.commitLog().groups().contains(id);
    }
}
