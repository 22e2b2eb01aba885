package io.raftmq.store.commitlog.write;

import io.raftmq.store.commitlog.api.LogFullException;
import io.raftmq.store.commitlog.index.GroupIndex;
import io.raftmq.store.commitlog.segment.BatchTrailer;
import io.raftmq.store.commitlog.segment.Segment;
import io.raftmq.store.commitlog.segment.SegmentFiles;
import io.raftmq.store.commitlog.segment.Urgency;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Writes what requests ask for into the main stream: everything handed over at once goes out in as few writes as
 * possible and with one sync. Steps of one thread; no clock and no waiting of its own.
 */
public final class LogWriter {
    private final SegmentFiles files;
    private final SpaceAhead space;
    private final ZeroesAhead zeroes;
    private final LogStream stream;
    private final LogCounters counters;
    private final List<LogRequest> placed = new ArrayList<>();
    private final Set<GroupIndex> unsynced = new HashSet<>();
    private boolean unproven;

    public LogWriter(SegmentFiles files, SpaceAhead space, ZeroesAhead zeroes, LogStream stream, LogCounters counters) {
        this.files = files;
        this.space = space;
        this.zeroes = zeroes;
        this.stream = stream;
        this.counters = counters;
    }

    /**
     * Writes the requests, and syncs if one of them asks for it. A request that finds no room fails here; the others are
     * the caller's to complete.
     *
     * @throws IOException if the disk failed; what was written is unknown
     */
    void write(List<LogRequest> requests) throws IOException {
        boolean sync = false;
        for (LogRequest request : requests) {
            try {
                makeRoom(request);
            } catch (LogFullException full) {
                request.fail(full);
                continue;
            }
            place(request);
            sync |= request.sync();
        }
        publish();
        if (sync) {
            sync();
        }
    }

    /** Whether something was written that no sync has covered yet. */
    boolean dirty() {
        return !unsynced.isEmpty();
    }

    void sync() throws IOException {
        stream.sync();
        markSynced();
    }

    /** When nothing else is to be written: lets a later recovery know that the last batch was synced. */
    void prove() throws IOException {
        SegmentAppender appender = stream.appender();
        if (unproven && !dirty() && appender.fits(0, 0) && stream.segment().durable() >= appender.endWith(0, 0)) {
            stream.prove(stream.position());
            unproven = false;
        }
    }

    /** What recovery kept is on the disk: says so, durably. */
    public void proveRecovered() throws IOException {
        unproven = true;
        prove();
        stream.sync();
    }

    /** Leaves the log so that the next start can prove all of it to be synced. */
    void finish() throws IOException {
        sync();
        prove();
        stream.sync();
    }

    /** Syncs what no sync has covered yet, if there is any. */
    void settle() throws IOException {
        if (dirty()) {
            sync();
        }
    }

    /** The main stream's position up to which everything is synced; syncs if need be. */
    public long settledPosition() throws IOException {
        settle();
        return stream.position();
    }

    /** What ordinary appends may still write, the file system being asked again. Any thread may ask. */
    public long left() {
        files.measureDisk();
        return left(Urgency.ORDINARY);
    }

    /** Bytes left for requests of that urgency, as of the last measurement of the disk. */
    public long left(Urgency urgency) {
        Segment open = stream.segment();
        return files.left(urgency, open.allocated() - open.end() + space.nextBytes());
    }

    private void makeRoom(LogRequest request) throws IOException {
        refuseIfFull(request);
        if (stream.appender().batchFull(request.runs())) {
            publish();
        }
        if (!stream.appender().fits(request.bytes(), request.runs())) {
            roll(request);
        }
        space.ensure(stream.segment(), stream.appender().endWith(request.bytes(), request.runs()));
        if (stream.segment().durable() < stream.appender().endWith(request.bytes(), request.runs())) {
            // Seldom: space is made so far ahead that a sync has nearly always come since.
            publish();
            sync();
            makeRoom(request);
        }
    }

    private void refuseIfFull(LogRequest request) {
        long needed = stream.appender().endWith(request.bytes(), request.runs())
                - stream.segment().end();
        if (needed <= left(request.urgency())) {
            return;
        }
        files.measureDisk();
        if (needed > left(request.urgency())) {
            throw new LogFullException("the log is full: " + needed + " bytes are needed, " + left(request.urgency())
                    + " are left; the rest is reserved for reclaiming space. Shorten retention, or add space");
        }
    }

    private void roll(LogRequest first) throws IOException {
        roll(first.bytes() + BatchTrailer.size(first.runs()));
    }

    /** Goes on in a new segment if {@code segment} is the open one. */
    public void close(Segment segment) throws IOException {
        if (stream.segment() == segment) {
            roll(BatchTrailer.size(0));
        }
    }

    private void roll(long firstBytes) throws IOException {
        Segment next = space.takeNext(firstBytes);
        publish();
        stream.roll(next, stream.position());
        markSynced();
    }

    private void place(LogRequest request) throws IOException {
        if (!stream.appender().batchOpen()) {
            stream.begin();
        }
        request.place(stream.appender());
        placed.add(request);
    }

    private void publish() throws IOException {
        if (placed.isEmpty()) {
            return;
        }
        stream.end(stream.position());
        zeroes.afterWrite(stream.segment());
        for (LogRequest request : placed) {
            request.publish(stream.appender());
            unsynced.add(request.index);
            counters.appended(request);
        }
        placed.clear();
        unproven = true;
    }

    private void markSynced() {
        unsynced.forEach(GroupIndex::markSynced);
        unsynced.clear();
    }
}
