package io.raftmq.store.raft;

import io.raftmq.store.EntryGoneException;
import io.raftmq.store.LentPayload;
import io.raftmq.store.commitlog.api.GroupLog;
import io.raftmq.store.commitlog.api.LogRecord;
import java.nio.ByteBuffer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/** One pass over consecutive entries: small ones are read together, large ones past the page cache. */
final class SequentialRead {
    private static final int WINDOW_BYTES = 1 << 20;
    private static final int MIN_WINDOW = 8;
    private static final int MAX_WINDOW = 1_024;

    private final GroupLog log;
    private final LongFunction<LogRecord> repairing;
    private final Predicate<LogRecord> sink;
    private long next;
    private long windowBytes;
    private boolean wanted = true;

    SequentialRead(GroupLog log, LongFunction<LogRecord> repairing, Predicate<LogRecord> sink) {
        this.log = log;
        this.repairing = repairing;
        this.sink = sink;
    }

    void run(long first, long last) {
        next = first;
        long window = MIN_WINDOW;
        while (wanted && next <= last) {
            long end = Math.min(last + 1, next + window);
            long[] indexes = LongStream.range(next, end).toArray();
            windowBytes = 0;
            log.readTogether(indexes, (payload, number) -> {
                readSingly(indexes[number]);
                if (wanted) {
                    deliver(data(payload));
                }
            });
            readSingly(end);
            window = Math.max(MIN_WINDOW, Math.min(MAX_WINDOW, window * WINDOW_BYTES / (windowBytes + 1)));
        }
    }

    private void readSingly(long end) {
        while (wanted && next < end) {
            // Only data entries are large enough to be lent.
            try (LentPayload lent = log.borrow(next).orElse(null)) {
                deliver(
                        lent == null
                                ? repairing.apply(next)
                                : data(lent.bytes().duplicate().clear()));
            }
        }
    }

    private LogRecord data(ByteBuffer payload) {
        long term = log.term(next);
        if (term == 0) {
            throw new EntryGoneException("entry " + next + " was trimmed");
        }
        return new LogRecord(LogRecord.Kind.DATA, next, term, payload);
    }

    private void deliver(LogRecord record) {
        windowBytes += record.payload().remaining();
        wanted = sink.test(record);
        next++;
    }
}
