package capacity;

import io.raftmq.client.GroupDescription;
import io.raftmq.client.MessageView;
import io.raftmq.client.SimpleConsumer;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;

/** Shared groups that subscribed, acknowledged the partition's first message and left. */
final class Groups implements Load {
    private static final int THREADS = 64;

    private long returns;

    @Override
    public long fullSize() {
        return 50_000;
    }

    @Override
    public void fill(Session session, long from, long to) throws Exception {
        ExecutorService pool = Executors.newFixedThreadPool(THREADS);
        try {
            for (Future<?> visit : LongStream.range(from, to).mapToObj(number -> pool.submit(() -> visit(session, number))).toList()) {
                visit.get();
            }
        } finally {
            pool.shutdownNow();
        }
    }

    private static void visit(Session session, long number) {
        try (SimpleConsumer member = session.join(group(number))) {
            member.ack(session.receive(member, 1));
        }
    }

    @Override
    public String verify(Session session, long size) {
        long[] sample = Load.sample(size - 1);
        for (long number : sample) {
            GroupDescription.Progress progress = session.progress(group(number + 1));
            Load.expect("the offset of " + group(number + 1), 1L, progress.offset());
            Load.expect("outstanding messages of " + group(number + 1), 0L, progress.outstanding());
        }
        try (SimpleConsumer oldest = session.join(group(0))) {
            MessageView next = session.receive(oldest, 1).get(0);
            Load.expect("the offset at which the oldest group resumes", ++returns, next.offset());
            oldest.ack(next);
        }
        return sample.length + " sampled groups have their offsets, the oldest resumes";
    }

    private static String group(long number) {
        return "departed-" + Long.toHexString(Load.scatter(number));
    }
}
