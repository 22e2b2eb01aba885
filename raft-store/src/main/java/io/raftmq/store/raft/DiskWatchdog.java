package io.raftmq.store.raft;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.raftmq.store.threads.Periodic;
import io.raftmq.store.transport.liveness.DiskHealth;
import io.raftmq.store.transport.net.DiskReport;
import java.util.Collection;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that the log's disk hangs, has that reported to the peers, and makes the groups led here give up leadership. It has
 * a thread of its own, which takes no lock and does not log: anything else on the node may be waiting for that disk.
 */
final class DiskWatchdog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskWatchdog.class);
    private static final long SAMPLE_MILLIS = 100;

    private final HostResources host;
    private final Collection<HostedGroup> groups;
    private final StallMeter meter = new StallMeter();
    private final ScheduledExecutorService thread;
    private long sampledNanos = System.nanoTime();

    DiskWatchdog(HostResources host, Collection<HostedGroup> groups) {
        this.host = host;
        this.groups = groups;
        this.thread = Executors.newSingleThreadScheduledExecutor(
                new DefaultThreadFactory("raft-" + host.options().self().port() + "-disk", true));
        Periodic.start(thread, this::sample, SAMPLE_MILLIS, SAMPLE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void sample() {
        long now = System.nanoTime();
        DiskHealth disks = host.transport().liveness().disks();
        DiskReport before = disks.own();
        DiskReport report =
                meter.sample(host.commitLog().operationInProgress(), TimeUnit.NANOSECONDS.toMillis(now - sampledNanos));
        sampledNanos = now;
        disks.measured(report);
        boolean hangs = report.stalledMillis() >= DiskHealth.HUNG_MILLIS;
        if (hangs) {
            for (HostedGroup group : groups) {
                if (group instanceof RunningGroup running) {
                    running.diskHangs();
                }
            }
        }
        if (hangs != (before.stalledMillis() >= DiskHealth.HUNG_MILLIS)) {
            host.pool().execute(() -> log(hangs, Math.max(report.stalledMillis(), before.stalledMillis())));
        }
    }

    private void log(boolean hangs, int millis) {
        if (hangs) {
            LOG.warn(
                    "{}: the disk hangs: a write to the log has not returned for {} ms. Leadership moves to nodes with"
                            + " faster disks, if there are any; check the disk of {}",
                    host.options().self(),
                    millis,
                    host.options().directory());
        } else {
            LOG.info("{}: the disk responds again after {} ms", host.options().self(), millis);
        }
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
