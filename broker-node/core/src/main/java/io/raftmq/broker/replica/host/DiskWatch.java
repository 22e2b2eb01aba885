package io.raftmq.broker.replica.host;

import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.client.wire.DiskRoom;
import io.raftmq.client.wire.proto.DiskLevel;
import io.raftmq.store.StoreStats;
import io.raftmq.store.commitlog.api.CommitLogOptions;
import java.io.IOException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How full the node's disk is, or its CommitLog against its own bound, whichever is more. Measured by {@link #look} on one thread,
 * read by any.
 *
 * <p>Between two measurements, writes draw on budgets, so the log does not fill up unnoticed however fast they come. Sends get only
 * a share of what the log had left. The rest is for what other leaders replicate to this node meanwhile.
 */
public final class DiskWatch {

    /** What the log leaves free on its file system. */
    public static final long MIN_FREE_BYTES = 256L << 20;

    private static final Logger LOG = LoggerFactory.getLogger(DiskWatch.class);

    /** What a send takes in the log besides its payload, generously. */
    private static final int OVERHEAD = 256;

    /** About as many leaders as a partition has replicas write to one log. */
    public static final int LEADERS = 3;

    /** The log allocates up to two extents ahead of what is written. */
    private static final long MAX_PREALLOCATION = 64 << 20;

    /** Keeps leaderships from moving back and forth at the trim threshold. */
    public static final int TIGHT_PERCENT = 5;

    /** Both exceed the margin at which tiered topics free their local copies. */
    private static final int SPARE_PERCENT = 3 * TIGHT_PERCENT;

    private static final int SPARE_SEGMENTS = 4;

    private final DiskSpace space;
    private final BrokerConfig.Storage settings;
    private final Supplier<StoreStats> store;
    private final LongSupplier reclaimableBytes;
    private final LongSupplier inFlightBytes;
    private final ByteBudget sends = new ByteBudget();
    private final ByteBudget copies = new ByteBudget();
    private final ByteBudget replication = new ByteBudget();
    private volatile int trimPercent;
    private volatile int refusePercent;
    private volatile Reading reading = new Reading(0, DiskLevel.DISK_AMPLE, 0, 0, 0, 0, 0, 0);
    private @Nullable Sample latest;

    private record Sample(StoreStats stats, long reclaimable, long diskTotal, long diskFree) {}

    /** The file system that the data lie on. */
    public interface DiskSpace {
        long totalBytes() throws IOException;

        /** What this process may still write. */
        long usableBytes() throws IOException;
    }

    /**
     * One measurement, in bytes.
     *
     * @param headroom up to the trim threshold; negative above it
     * @param reclaimable what the log gives back without deleting a message
     * @param forSends what one leader may accept until the next measurement; on a full node only retries
     * @param toFree what has to be deleted to get below the threshold
     * @param toForce the part of that for which unconsumed messages may go: not what only the log's reserve on a small disk accounts for
     * @param toRelease how much of its replicas a full node has to lose to get below the threshold
     */
    public record Reading(
            int usedPercent,
            DiskLevel level,
            long headroom,
            long reclaimable,
            long forSends,
            long toFree,
            long toForce,
            long toRelease) {}

    /**
     * @param inFlightBytes bytes of the requests that wait for their answers, whether the log has them already or not
     */
    public DiskWatch(
            DiskSpace space,
            BrokerConfig.Storage settings,
            Supplier<StoreStats> store,
            LongSupplier reclaimableBytes,
            LongSupplier inFlightBytes) {
        this.space = space;
        this.settings = settings;
        this.store = store;
        this.reclaimableBytes = reclaimableBytes;
        this.inFlightBytes = inFlightBytes;
        trimPercent = settings.trimPercent();
        refusePercent = settings.refusePercent();
    }

    /** Changes the percentages at which the node is short of space and full. They apply at once, to the latest measurement. */
    public synchronized void thresholds(int trim, int refuse) {
        boolean changed = trim != trimPercent || refuse != refusePercent;
        trimPercent = trim;
        refusePercent = refuse;
        if (changed && latest != null) {
            publish(latest);
        }
    }

    /** Measures anew. Touches the file system. */
    public void look() {
        try {
            long reclaimable =
                    reclaimableBytes.getAsLong(); // first: a segment that goes meanwhile must not count as used
            StoreStats stats = store.get();
            publish(new Sample(stats, reclaimable, space.totalBytes(), space.usableBytes() + stats.logBytesSpare()));
        } catch (IOException e) {
            LOG.error("disk: cannot read the file system's free space", e);
        }
    }

    private synchronized void publish(Sample sample) {
        latest = sample;
        StoreStats stats = sample.stats();
        Reading now = measure(stats, sample.reclaimable(), sample.diskTotal(), sample.diskFree());
        boolean wasFull = refusesSends();
        sends.set(now.forSends());
        copies.set(now.headroom() - preallocation());
        replication.set(stats.logBytesLeft());
        reading = now;
        if (wasFull != refusesSends()) {
            LOG.warn(
                    "disk: {} % in use; {}",
                    now.usedPercent(),
                    wasFull
                            ? "sends are accepted again"
                            : "sends are refused for partitions that need this node for a quorum");
        }
    }

    /** Entries in flight are missing from a measurement. In a small log, the margin for preallocation is too small to cover them. */
    public long inFlightMargin() {
        return Math.min(MAX_PREALLOCATION, settings.segmentBytes()) - preallocation();
    }

    private long preallocation() {
        long most = Math.min(MAX_PREALLOCATION, settings.segmentBytes());
        return settings.maxBytes() < 0
                ? most
                : Math.min(most, 2 * CommitLogOptions.maxAllocationBytes(settings.maxBytes()));
    }

    private Reading measure(StoreStats stats, long reclaimable, long diskTotal, long diskFree) {
        long logTotal = Math.max(1, stats.logBytes() + stats.logBytesLeft());
        int used = Math.max(percent(diskTotal - diskFree, diskTotal), percent(stats.logBytes(), logTotal));
        long onDisk = DiskRoom.below(trimPercent, diskTotal - diskFree, diskTotal);
        long headroom = Math.min(onDisk, DiskRoom.below(trimPercent, stats.logBytes(), logTotal));
        long forSends = (stats.logBytesLeft() - inFlightBytes.getAsLong()) / LEADERS;
        boolean full = forSends <= OVERHEAD || used >= refusePercent;
        long reserve = MIN_FREE_BYTES + BrokerConfig.Storage.RESERVED_SEGMENTS * settings.segmentBytes();
        long toRelease =
                Math.max(settings.segmentBytes(), Math.max(-headroom, reserve + settings.segmentBytes() - diskFree));
        return new Reading(
                used,
                full ? DiskLevel.DISK_EXHAUSTED : level(used, headroom),
                headroom,
                reclaimable,
                Math.max(0, forSends),
                Math.max(0, -headroom - reclaimable),
                Math.max(0, -(settings.maxBytes() < 0 ? onDisk : headroom) - reclaimable),
                full ? Math.max(0, toRelease - reclaimable) : 0);
    }

    private DiskLevel level(int used, long headroom) {
        if (headroom < 0) {
            return DiskLevel.DISK_SHORT;
        }
        return used >= trimPercent - TIGHT_PERCENT ? DiskLevel.DISK_TIGHT : DiskLevel.DISK_AMPLE;
    }

    public Reading reading() {
        return reading;
    }

    /** The size of the disk, or the log's own limit if that is less; 0 before the first measurement. */
    public synchronized long capacityBytes() {
        long total = latest == null ? 0 : latest.diskTotal();
        return settings.maxBytes() < 0 ? total : Math.min(total, settings.maxBytes());
    }

    public long segmentBytes() {
        return settings.segmentBytes();
    }

    /** Whether the file system itself is near the trim threshold or above it, whatever the log's own limit. */
    public synchronized boolean isFileSystemTight() {
        return latest != null
                && percent(latest.diskTotal() - latest.diskFree(), latest.diskTotal()) >= trimPercent - TIGHT_PERCENT;
    }

    /** Whether the disk is far from every threshold, so that expired entries may stay for a standby. */
    public boolean hasSpaceToSpare() {
        return reading.headroom() > Math.max(capacityBytes() / 100 * SPARE_PERCENT, SPARE_SEGMENTS * segmentBytes());
    }

    /** Percent in use. */
    public int usedPercent() {
        return reading.usedPercent();
    }

    /** Whether the node is full: it has no room for sends, whatever their size. */
    public boolean refusesSends() {
        return reading.level() == DiskLevel.DISK_EXHAUSTED;
    }

    /** Whether the node is above the trim threshold, or full. */
    public boolean isShort() {
        return reading.level() == DiskLevel.DISK_SHORT || refusesSends();
    }

    /** Lets a send of so many bytes in, if there is room for it. */
    public boolean admits(int bytes) {
        return !refusesSends() && admitsRetry(bytes);
    }

    /** The same for a message that a consumer sends back, which may use the space above the refusal threshold. */
    public boolean admitsRetry(int bytes) {
        return sends.take((long) bytes + OVERHEAD);
    }

    /** Bytes that copies may still write before this node would delete messages early or refuse sends. */
    public long roomBytes() {
        return copies.left();
    }

    /** Takes bytes that a copy is about to write out of {@link #roomBytes}; false if they do not fit. */
    public boolean admitsCopy(long bytes) {
        return copies.take(bytes);
    }

    /** What followers may still write before they use the log's reserve. */
    public ByteBudget replication() {
        return replication;
    }

    long bytesToFree() {
        return reading.toFree();
    }

    private static int percent(long part, long whole) {
        return whole <= 0 ? 0 : (int) Math.min(100, part / (whole / 100.0));
    }
}
