package io.raftmq.store.commitlog;

import io.raftmq.store.FaultHandler;
import io.raftmq.store.commitlog.api.CommitLogOptions;
import io.raftmq.store.commitlog.disk.Disk;
import io.raftmq.store.commitlog.index.Groups;
import io.raftmq.store.commitlog.read.RecordReader;
import io.raftmq.store.commitlog.segment.BatchTrailer;
import io.raftmq.store.commitlog.segment.ScanResult;
import io.raftmq.store.commitlog.segment.Sealer;
import io.raftmq.store.commitlog.segment.Segment;
import io.raftmq.store.commitlog.segment.SegmentContents;
import io.raftmq.store.commitlog.segment.SegmentFiles;
import io.raftmq.store.commitlog.segment.Sidecar;
import io.raftmq.store.commitlog.write.LogCore;
import io.raftmq.store.commitlog.write.LogCounters;
import io.raftmq.store.commitlog.write.LogStream;
import io.raftmq.store.commitlog.write.LogWriter;
import io.raftmq.store.commitlog.write.ReclaimPressure;
import io.raftmq.store.commitlog.write.Reclaimer;
import io.raftmq.store.commitlog.write.Relocation;
import io.raftmq.store.commitlog.write.SegmentAppender;
import io.raftmq.store.commitlog.write.SpaceAhead;
import io.raftmq.store.commitlog.write.VoteFile;
import io.raftmq.store.commitlog.write.WriteBuffer;
import io.raftmq.store.commitlog.write.ZeroesAhead;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The parts of an open log, recovered and wired. */
record LogAssembly(
        CommitLogOptions options,
        Disk disk,
        SegmentFiles files,
        Groups groups,
        LogWriter writer,
        LogCore core,
        VoteFile votes,
        RecordReader reader,
        Relocation relocation,
        Reclaimer reclaimer,
        ReclaimPressure pressure,
        LogCounters counters,
        List<String> unreadableSegments) {
    private static final int BUFFER_BYTES = 4 << 20;
    /** Batch numbers continue well above what was ever written, cut batches included. */
    private static final long BATCH_NUMBER_GAP = 1 << 16;

    static LogAssembly assemble(
            CommitLogOptions options, Disk disk, LongSupplier salts, Executor background, FaultHandler faults)
            throws IOException {
        boolean used = disk.list().stream().anyMatch(name -> name.endsWith(".log"));
        SegmentFiles files = new SegmentFiles(disk, options, salts, background);
        Groups groups = new Groups();
        Sealer sealer = new Sealer(files);
        Recovery.Result found = new Recovery(files, groups, sealer).run();
        VoteFile votes = VoteFile.open(disk, salts, options.segmentBytes(), used);
        // Who voted may have had entries, all of them in what was damaged.
        votes.groups().forEach(groups::of);

        LogCounters counters = new LogCounters(found.maxBatch() + BATCH_NUMBER_GAP);
        WriteBuffer out = new WriteBuffer((int) Math.min(BUFFER_BYTES, options.segmentBytes()), disk.block());
        Recovery.Tail main = found.main();
        LogStream stream = main == null
                ? stream(fresh(files.create(false, 0), out, options), -1, out, options, sealer, background, counters)
                : resumed(main, out, options, sealer, background, counters);
        Recovery.Tail coldTail = found.cold();
        @Nullable
        LogStream cold = coldTail == null ? null : resumed(coldTail, out, options, sealer, background, counters);

        LogWriter writer = new LogWriter(
                files,
                new SpaceAhead(files, options, background),
                new ZeroesAhead(files, options, counters::syncs),
                stream,
                counters);
        writer.proveRecovered();
        RecordReader reader = new RecordReader(sealer, background, disk.block());
        Relocation relocation =
                new Relocation(files, reader, out, options.segmentBytes(), sealer, background, counters, cold);
        Reclaimer reclaimer = new Reclaimer(files, groups, writer, relocation);
        ReclaimPressure pressure = new ReclaimPressure(options.relocateShare(), files::bytes, writer::left);
        LogCore core = new LogCore(writer, reclaimer, votes, pressure, faults);
        return new LogAssembly(
                options,
                disk,
                files,
                groups,
                writer,
                core,
                votes,
                reader,
                relocation,
                reclaimer,
                pressure,
                counters,
                found.unreadable());
    }

    private static SegmentAppender fresh(Segment segment, WriteBuffer out, CommitLogOptions options) {
        return new SegmentAppender(
                segment, new SegmentContents(), out, options.segmentBytes(), BatchTrailer.NO_PREVIOUS, 0);
    }

    private static LogStream resumed(
            Recovery.Tail tail,
            WriteBuffer out,
            CommitLogOptions options,
            Sealer sealer,
            Executor background,
            LogCounters counters) {
        ScanResult scan = tail.scan();
        SegmentAppender appender = new SegmentAppender(
                tail.segment(), scan.contents(), out, options.segmentBytes(), scan.lastCrc(), scan.lastKey());
        return stream(appender, appender.position(), out, options, sealer, background, counters);
    }

    private static LogStream stream(
            SegmentAppender appender,
            long syncedPosition,
            WriteBuffer out,
            CommitLogOptions options,
            Sealer sealer,
            Executor background,
            LogCounters counters) {
        return new LogStream(appender, syncedPosition, out, options.segmentBytes(), sealer, background, counters);
    }

    /** Closes the files; the writer has ended and the background is idle. */
    void close() throws IOException {
        core.finish();
        votes.close();
        for (Segment segment : files.all()) {
            Sidecar sidecar = segment.sidecar();
            if (sidecar != null) {
                sidecar.close();
            }
            segment.file().close();
        }
        disk.close();
    }
}
