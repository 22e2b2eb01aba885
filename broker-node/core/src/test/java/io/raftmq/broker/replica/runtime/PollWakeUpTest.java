package io.raftmq.broker.replica.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.DelegatingCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Parked polls are answered as if each pass tried them all. */
class PollWakeUpTest {
    /** By group. Two fates share each, as members with different filters do. */
    private final int[] messages = new int[2];

    private final List<Receive> answered = new ArrayList<>();
    private int reads;

    private final class Receive extends DelegatingCall implements Poll {
        final int fate;
        final long deadlineNanos;
        boolean closed;
        boolean abandoned;
        boolean cancelled;
        boolean overQuota;
        boolean throttled;

        Receive(int fate, long deadlineNanos) {
            super(null);
            this.fate = fate;
            this.deadlineNanos = deadlineNanos;
        }

        boolean ends(int[] available, boolean last) {
            if (!cancelled && !overQuota && available[fate % 2] > 0) {
                available[fate % 2]--;
                return true;
            }
            return cancelled || last;
        }

        @Override
        public Attempt attempt(LeaderContext context, boolean last) {
            throttled = overQuota;
            if (!ends(messages, last)) {
                return Attempt.WAITING;
            }
            answered.add(this);
            return Attempt.ANSWERED;
        }

        @Override
        public String sharesFate() {
            reads++;
            return cancelled || throttled ? null : "fate" + fate;
        }

        @Override
        public long deadlineNanos() {
            return deadlineNanos;
        }

        @Override
        public long retryAtMs() {
            return Long.MAX_VALUE;
        }

        @Override
        public Call call() {
            return this;
        }

        @Override
        public boolean isOpen() {
            return !closed;
        }

        @Override
        public void abandon() {
            abandoned = true;
        }
    }

    @Test
    void noPollMissesAMessageItsDeadlineOrItsCancellation() {
        Random random = new Random(1);
        ParkedPolls parked = new ParkedPolls(100);
        List<Receive> all = new ArrayList<>();
        long now = Long.MAX_VALUE - 2_000; // the clock wraps
        for (int step = 0; step < 5_000; step++, now++) {
            for (int i = random.nextInt(4); i >= 0; i--) {
                Receive poll = new Receive(random.nextInt(4), now + random.nextInt(200));
                all.add(poll);
                if (!parked.park(poll)) {
                    all.remove(parked.displace(poll));
                }
            }
            Receive any = all.get(random.nextInt(all.size()));
            switch (random.nextInt(8)) {
                case 0 -> any.closed = true;
                case 1 -> {
                    any.cancelled = true;
                    parked.recheck();
                }
                case 2, 3 -> any.overQuota = !any.overQuota;
                case 4 -> messages[random.nextInt(2)] += random.nextInt(step % 10 == 0 ? 70 : 8);
                default -> {}
            }
            checkPass(parked, all, now);
        }
        List<Poll> left = new ArrayList<>();
        parked.drain(left::add);
        assertThat(left).containsExactlyInAnyOrderElementsOf(all);
        assertThat(parked.size()).isZero();
    }

    private void checkPass(ParkedPolls parked, List<Receive> all, long now) {
        int[] available = messages.clone();
        List<Receive> expected = all.stream()
                .filter(poll -> !poll.closed && poll.ends(available, poll.deadlineNanos - now <= 0))
                .toList();
        answered.clear();
        parked.tryAll(null, now);

        assertThat(answered).isEqualTo(expected);
        all.removeIf(poll -> poll.abandoned || answered.contains(poll));
        assertThat(parked.size()).isEqualTo(all.size());
        assertThat(parked.nanosToNext(now, at -> at))
                .isEqualTo(all.stream()
                        .mapToLong(poll -> poll.deadlineNanos - now)
                        .min()
                        .orElse(Long.MAX_VALUE));
    }

    @Test
    void aPassLooksAtFewOfAGroupsPollsAndStillDropsClosedOnes() {
        ParkedPolls parked = new ParkedPolls(1_000);
        Receive newest = null;
        for (int i = 0; i < 1_000; i++) {
            newest = new Receive(0, 30_000_000_000L);
            parked.park(newest);
        }
        parked.tryAll(null, 0);
        reads = 0;
        for (int now = 0; now < 100; now++) {
            parked.tryAll(null, now);
            parked.nanosToNext(now, at -> at);
        }
        assertThat(reads).isLessThan(100 * 30);

        newest.closed = true;
        parked.tryAll(null, 2_000_000_000);
        assertThat(newest.abandoned).isTrue();
    }
}
