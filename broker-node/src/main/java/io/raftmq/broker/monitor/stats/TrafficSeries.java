package io.raftmq.broker.monitor.stats;

import io.raftmq.client.wire.proto.TrafficFigures;
import io.raftmq.client.wire.proto.TrafficWindow;
import java.util.Arrays;

/** Message counts over the last minute, hour and day. Time is given in ticks since the node started. Not thread-safe. */
final class TrafficSeries {
    static final int TICK_SECONDS = 10;
    static final int TICKS_PER_DAY = 24 * 3_600 / TICK_SECONDS;

    private final Window minute = new Window(6, 1);
    private final Window hour = new Window(12, 30);
    private final Window day = new Window(24, 360);
    private long lastTick;

    void add(long tick, long messages) {
        lastTick = tick;
        minute.add(tick, messages);
        hour.add(tick, messages);
        day.add(tick, messages);
    }

    void addAll(TrafficSeries other, long tick) {
        lastTick = Math.max(lastTick, other.lastTick);
        minute.addAll(other.minute, tick);
        hour.addAll(other.hour, tick);
        day.addAll(other.day, tick);
    }

    long lastTick() {
        return lastTick;
    }

    boolean isIdleForADay(long tick) {
        return tick - lastTick > TICKS_PER_DAY;
    }

    /** @param seconds how long ago {@code tick} began */
    void addTo(TrafficFigures.Builder sum, long tick, double seconds) {
        minute.addTo(sum.getMinuteBuilder(), tick, seconds);
        hour.addTo(sum.getHourBuilder(), tick, seconds);
        day.addTo(sum.getDayBuilder(), tick, seconds);
    }

    /** A ring of complete buckets, and the one being filled. */
    private static final class Window {
        private final long[] counts;
        private final int ticksPerBucket;
        private long newest;

        Window(int buckets, int ticksPerBucket) {
            this.counts = new long[buckets + 1];
            this.ticksPerBucket = ticksPerBucket;
        }

        void add(long tick, long messages) {
            advance(tick);
            counts[(int) (newest % counts.length)] += messages;
        }

        void addAll(Window other, long tick) {
            advance(tick);
            other.advance(tick);
            Arrays.setAll(counts, i -> counts[i] + other.counts[i]);
        }

        void addTo(TrafficWindow.Builder sum, long tick, double seconds) {
            advance(tick);
            long firstTick = Math.max(0, newest - (counts.length - 1)) * ticksPerBucket;
            double covered = Math.max(1, (tick - firstTick) * TICK_SECONDS + seconds);
            long messages = Arrays.stream(counts).sum();
            sum.setMessages(sum.getMessages() + messages).setPerSecond(sum.getPerSecond() + messages / covered);
        }

        private void advance(long tick) {
            long bucket = tick / ticksPerBucket;
            for (long stale = Math.max(newest, bucket - counts.length) + 1; stale <= bucket; stale++) {
                counts[(int) (stale % counts.length)] = 0;
            }
            newest = bucket;
        }
    }
}
