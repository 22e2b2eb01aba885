package io.raftmq.client.producer;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * What a producer has on its way to all partitions. The more that is, the longer a batch may gather: a request costs the
 * brokers about the same whatever it carries, and a message that waits here would else wait there.
 *
 * <p>Who gathers is told when some answers have come, and while none is to come nobody gathers. Answers may also stay out, of a
 * node that is frozen: what is meant for others does not wait for them, so whoever gathers is told after a moment all the
 * same. Thread-safe.
 */
final class SendWindow {
    /** Less is not worth a request of its own while others are on their way. */
    private static final long LEAST_BYTES = 16 << 10;
    /** Just under a full batch: what gathers longer is cut into two requests. */
    private static final long MOST_BYTES = 500 << 10;
    /** Nobody gathers for longer than half of the answers to come and one more take, or so many if they are small. */
    private static final int PATIENCE = 8;
    /** Each such piece on its way makes an answer more: the more there is, the less a message waits for its own batch alone. */
    private static final long BYTES_AN_ANSWER = 16 << 10;

    /** Longer than answers take of a cluster that has room, and the longest that a frozen node delays what others could take. */
    private static final Duration LONGEST = Duration.ofMillis(40);

    /** With each answer, this part of an earlier demand is forgotten. */
    private static final int FADING = 16;

    private record Waiting(Runnable ripen, long untilAnswer) {}

    /** Runs something later. */
    @FunctionalInterface
    interface Later {
        void run(Duration delay, Runnable task);
    }

    private final Later later;
    private final LongSupplier held;

    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong answers = new AtomicLong();
    private final Queue<Waiting> gathering = new ConcurrentLinkedQueue<>();

    /** The most that the producer held lately, bytes. Of two answers at once one may go uncounted, which the next makes good. */
    private volatile long demand;

    /** @param held bytes that the producer was given and has no answer for, sent or not */
    SendWindow(Later later, LongSupplier held) {
        this.later = later;
        this.held = held;
    }

    /**
     * The size from which on a batch need not gather any longer, in bytes; 0 if nothing is on the way, then none need gather. It is half
     * of what the producer holds: of a sender that allows itself only so much, all is on the way then, in the two largest requests that
     * still overlap.
     */
    long enough() {
        if (requests.get() == 0) {
            return 0;
        }
        return Math.min(MOST_BYTES, Math.max(LEAST_BYTES, Math.max(demand, bytes.get()) / 2));
    }

    void sent(long size) {
        requests.incrementAndGet();
        bytes.addAndGet(size);
    }

    /** A request ended, whichever way. Its sender counts this before it sends the next. */
    void ended(long size) {
        long before = demand;
        demand = Math.max(held.getAsLong(), before - before / FADING);
        requests.decrementAndGet();
        bytes.addAndGet(-size);
        answers.incrementAndGet();
    }

    /**
     * Has {@code ripen} called once, after some more answers, or a moment. Whoever asks looks at {@link #enough} again behind
     * it: the last answer for a while may just have come.
     */
    void tellLater(Runnable ripen) {
        long most = Math.max(PATIENCE, bytes.get() / BYTES_AN_ANSWER);
        // One more, since what a sender does upon an answer comes only after it, and is to join what has gathered.
        long patience = Math.min(most, Math.max(1, requests.get() / 2) + 1);
        Waiting waiting = new Waiting(ripen, answers.get() + patience);
        gathering.add(waiting);
        later.run(LONGEST, () -> tell(waiting));
    }

    /** To be called after each answer, without any lock: calls those whose time it is. */
    void tellWhoWaitedLongEnough() {
        for (Waiting next = gathering.peek(); next != null; next = gathering.peek()) {
            if (next.untilAnswer > answers.get() && enough() > 0) {
                return;
            }
            tell(next);
        }
    }

    private void tell(Waiting waiting) {
        if (gathering.remove(waiting)) {
            waiting.ripen.run();
        }
    }
}
