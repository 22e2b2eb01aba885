package io.raftmq.store.commitlog;

import io.raftmq.store.commitlog.api.LogRecord;
import io.raftmq.store.commitlog.write.Request;
import io.raftmq.store.commitlog.write.Submitter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Appends of several groups that one thread makes with one write and one fsync. For a single use. */
public final class AppendBatch {
    private final Submitter writer;
    private final List<Request> requests = new ArrayList<>();
    private final List<Consumer<RuntimeException>> failureHandlers = new ArrayList<>();

    AppendBatch(Submitter writer) {
        this.writer = writer;
    }

    /**
     * Adds what {@link GroupView#appendEssential} would append, and throws what that would throw for invalid records. A group
     * may be added only once.
     *
     * @param onFailure called by {@link #write} if this append fails; the others are not affected by a lack of space
     * @return false if nothing was added, because the records need more than one write
     */
    public boolean add(GroupView group, List<LogRecord> records, boolean sync, Consumer<RuntimeException> onFailure) {
        Request request = group.singleRequest(records, sync);
        if (request == null) {
            return false;
        }
        requests.add(request);
        failureHandlers.add(onFailure);
        return true;
    }

    /** Returns when every append has succeeded, or its failure has been reported. */
    public void write() {
        writer.runAll(requests);
        for (int i = 0; i < requests.size(); i++) {
            try {
                requests.get(i).await();
            } catch (RuntimeException e) {
                failureHandlers.get(i).accept(e);
            }
        }
    }
}
