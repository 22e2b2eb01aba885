package io.raftmq.store.commitlog.write;

/** A thread of the log's own that may write to it. No other may: an interrupt would close the file under the pen. */
final class Appender extends Thread {
    Appender(Runnable work, String name) {
        super(work, name);
        setDaemon(true);
    }
}
