package io.raftmq.store.commitlog.write;

import io.raftmq.store.GroupId;
import io.raftmq.store.commitlog.CommitLog;
import io.raftmq.store.commitlog.api.LogFullException;
import io.raftmq.store.commitlog.segment.Urgency;
import java.lang.reflect.Field;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/** Blocks the writer of a running log in the middle of a write, as a hung disk does, until it is closed. */
public final class HungDisk implements AutoCloseable {
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    /** Returns once the writer is blocked. */
    public HungDisk(CommitLog log) throws ReflectiveOperationException, InterruptedException {
        Field field = CommitLog.class.getDeclaredField("threads");
        field.setAccessible(true);
        Submitter writer = (Submitter) field.get(log);
        CountDownLatch blocked = new CountDownLatch(1);
        LogRequest write = new LogRequest(log.view(GroupId.METADATA).index(), false) {
            @Override
            Urgency urgency() {
                return Urgency.ORDINARY;
            }

            @Override
            long bytes() {
                blocked.countDown();
                released.join();
                throw new LogFullException("nothing is written for this request");
            }

            @Override
            int runs() {
                return 0;
            }

            @Override
            int entries() {
                return 0;
            }

            @Override
            void place(SegmentAppender to) {}

            @Override
            void publish(SegmentAppender in) {}
        };
        var unused = CompletableFuture.runAsync(() -> writer.run(write), log.appenders());
        blocked.await();
    }

    @Override
    public void close() {
        released.complete(null);
    }
}
