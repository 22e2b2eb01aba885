package io.raftmq.store.state;

import io.raftmq.store.FaultHandler;
import java.lang.StackWalker.StackFrame;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.BackgroundErrorReason;
import org.rocksdb.FlushJobInfo;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Receives the events of RocksDB's background threads: fsyncs the log before a flush, and reports errors. */
final class BackgroundWork extends AbstractEventListener {
    private final FaultHandler faults;
    private final Room room;
    private final Runnable beforeFlush;

    BackgroundWork(FaultHandler faults, Room room, Runnable beforeFlush) {
        super(
                eventsCanHaveArguments()
                        ? new EnabledEventCallback[] {
                            EnabledEventCallback.ON_FLUSH_BEGIN, EnabledEventCallback.ON_BACKGROUND_ERROR
                        }
                        : new EnabledEventCallback[] {EnabledEventCallback.SHOULD_BE_NOTIFIED_ON_FILE_IO});
        this.faults = faults;
        this.room = room;
        this.beforeFlush = beforeFlush;
    }

    /**
     * RocksDB's threads look up the classes of an event's arguments in the system class loader, and drop the event if that fails
     * (RocksDB issue 10686). In Spring Boot's executable jars, for example, RocksDB is in another loader.
     */
    private static boolean eventsCanHaveArguments() {
        try {
            return Class.forName(FlushJobInfo.class.getName(), false, ClassLoader.getSystemClassLoader())
                    == FlushJobInfo.class;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    /** The memtables of this flush take no more writes, and none of them is durable before this returns. */
    @Override
    public void onFlushBegin(RocksDB db, FlushJobInfo flush) {
        syncLog();
    }

    /**
     * Replaces {@link #onFlushBegin}, since it has no arguments. RocksDB asks this whenever it opens a file, so also before a flush
     * writes its table. Compactions then cause needless fsyncs, and a background error is reported by the next write or flush.
     */
    @Override
    public boolean shouldBeNotifiedOnFileIO() {
        // A Java thread that opens a table for a read may be an event loop.
        if (StackWalker.getInstance().walk(frames -> frames.noneMatch(StackFrame::isNativeMethod))) {
            syncLog();
        }
        return false;
    }

    private void syncLog() {
        try {
            beforeFlush.run();
        } catch (RuntimeException e) {
            faults.fatal("fsyncing the log before a state flush", e);
        }
    }

    /**
     * A failed flush or compaction: RocksDB has stopped taking writes, and the node must not go on. Unless the disk is full: then
     * RocksDB tries again by itself, every five seconds. (A failed flush without a write-ahead log has a reason that RocksDB's Java
     * side does not know; it prints an exception then, and whoever writes next is told the error.)
     */
    @Override
    public void onBackgroundError(BackgroundErrorReason reason, Status error) {
        if (Room.isMissing(error)) {
            room.missed();
            return;
        }
        faults.fatal(
                "RocksDB background work (" + reason + ")" + Database.corruptionAdvice(error),
                new RocksDBException(error));
    }
}
