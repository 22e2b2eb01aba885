package io.raftmq.store.commitlog.segment;

import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives finished segments their sidecar, off the writer's way. */
public final class Sealer {
    private static final Logger LOG = LoggerFactory.getLogger(Sealer.class);

    private final SegmentFiles files;

    public Sealer(SegmentFiles files) {
        this.files = files;
    }

    /** Seals a segment; where that fails it stays as it is, its index in memory, and the next start seals it. */
    public void seal(Segment segment, SegmentContents contents) {
        try {
            Sidecar sidecar = Sidecar.write(files.disk(), segment.header(), segment.end(), contents);
            segment.sealed(sidecar);
            moveTables(contents);
            files.trim(segment);
        } catch (IOException e) {
            LOG.warn("log: {} could not be sealed and is used unsealed", Segment.name(segment.start()), e);
        } finally {
            segment.settle(contents);
        }
    }

    /**
     * Writes a sidecar anew whose places proved wrong.
     *
     * @return whether the segment itself still says what the sidecar's directory says
     */
    public boolean repair(Segment segment) {
        try {
            return rebuild(segment);
        } catch (IOException e) {
            LOG.warn("log: the index of {} is corrupt and cannot be rebuilt", Segment.name(segment.start()), e);
            return false;
        }
    }

    private boolean rebuild(Segment segment) throws IOException {
        Sidecar old = segment.sidecar();
        if (old == null) {
            return false;
        }
        ScanResult found = new SegmentScanner(
                        segment.header(),
                        segment.file(),
                        segment.end(),
                        files.fences(),
                        true,
                        segment.start() + old.end())
                .scan();
        if (!old.sameDirectory(found.contents())) {
            return false;
        }
        // The old one stays open: others may be reading from it.
        segment.sealed(Sidecar.write(files.disk(), segment.header(), old.end(), found.contents()));
        LOG.warn("log: the index of {} was corrupt and has been rebuilt", Segment.name(segment.start()));
        return true;
    }

    private static void moveTables(SegmentContents contents) {
        int ordinal = 0;
        for (GroupContents group : contents.groups().values()) {
            for (ContentRun run : group.runs) {
                run.table.moveToSidecar(ordinal - (int) (run.first - run.table.firstIndex()));
                ordinal += (int) run.count();
            }
        }
    }
}
