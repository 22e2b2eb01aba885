package io.raftmq.broker.api;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A node's budget for responses that carry messages, shared by all protocols. Thread-safe.
 *
 * <ul>
 *   <li>An eighth is kept for small reservations, which never wait behind large ones.
 *   <li>Large ones wait in one queue per kind of read. The queues take turns, and each serves the earliest deadline first.
 *   <li>If all large reservations are waiting for more, the oldest may exceed the limit. So they cannot deadlock, and a response
 *       that is larger than the budget is served alone.
 *   <li>A connection with an eighth of the budget unsent gets no more.
 * </ul>
 */
public final class ResponseMemory {
    private static final int SHARE_OF_HEAP = 4;
    private static final Comparator<Waiter> BY_DEADLINE =
            Comparator.comparingLong(Waiter::deadlineNanos).thenComparingLong(Waiter::number);

    private final Set<Waiter> smallQueue = new TreeSet<>(BY_DEADLINE);
    /** The first has the next turn. */
    private final Map<Object, Set<Waiter>> largeQueues = new LinkedHashMap<>();
    /** Oldest first. */
    private final Set<ReservedMemory> large = new LinkedHashSet<>();

    private volatile long limit = Runtime.getRuntime().maxMemory() / SHARE_OF_HEAP;
    private volatile boolean smallBlocked;
    private volatile boolean largeBlocked;
    private long used;
    private long smallBytes;
    private long spareBytes;
    private long waits;
    private int waiting;

    /** @param kind null if it is in the queue of small reservations */
    record Waiter(
            ReservedMemory owner,
            long bytes,
            @Nullable Object kind,
            long deadlineNanos,
            long number,
            CompletableFuture<Boolean> granted) {}

    /** Call it before the first reservation. 0 keeps the default, a quarter of the heap. */
    public void limitTo(long bytes) {
        if (bytes > 0) {
            limit = bytes;
        }
    }

    public long limit() {
        return limit;
    }

    /** The size of the largest small reservation. */
    public long smallLimit() {
        return limit / 128;
    }

    public synchronized long used() {
        return used;
    }

    public synchronized int waiting() {
        return waiting;
    }

    /** Whether a read is waiting for memory that others hold. */
    public boolean isContended() {
        return smallBlocked || largeBlocked;
    }

    /** Takes memory for a copy that only saves time, up to a quarter of the budget in all. */
    public synchronized boolean takeSpare(long bytes) {
        boolean fits = spareBytes + bytes <= limit / 4
                && (bytes <= smallLimit() ? used + bytes <= limit : !largeBlocked && fitsLarge(bytes));
        if (fits) {
            spareBytes += bytes;
            used += bytes;
        }
        return fits;
    }

    public void releaseSpare(long bytes) {
        if (bytes > 0) {
            change(() -> {
                spareBytes -= bytes;
                used -= bytes;
            });
        }
    }

    synchronized boolean tryAdd(ReservedMemory to, long bytes) {
        boolean hasTurn = large.contains(to)
                || (!isBehind(to) && !(to.bytes + bytes <= smallLimit() ? smallBlocked : largeBlocked));
        if (to.isClosed() || !hasTurn || !fits(to, bytes)) {
            return false;
        }
        resize(to, to.bytes + bytes);
        return true;
    }

    CompletableFuture<Boolean> add(ReservedMemory to, long bytes, Object kind, long deadlineNanos) {
        CompletableFuture<Boolean> granted = new CompletableFuture<>();
        change(() -> {
            if (to.isClosed()) {
                granted.complete(false);
                return;
            }
            boolean small = to.bytes + bytes <= smallLimit();
            Waiter waiter = new Waiter(to, bytes, small ? null : kind, deadlineNanos, waits++, granted);
            queueOf(waiter).add(waiter);
            to.waiters.add(waiter);
            waiting++;
            var unused = granted.thenAccept(success -> {
                if (!success) {
                    change(() -> dequeue(waiter));
                }
            });
        });
        return granted;
    }

    /** Makes a change under the lock, and then serves the waiters that fit. */
    void change(Runnable change) {
        List<Waiter> served = new ArrayList<>();
        synchronized (this) {
            change.run();
            for (Waiter next = next(); next != null; next = next()) {
                dequeue(next);
                resize(next.owner, next.owner.bytes + next.bytes);
                if (next.kind != null) {
                    largeQueues.put(next.kind, largeQueues.remove(next.kind));
                }
                served.add(next);
            }
        }
        for (Waiter waiter : served) {
            if (!waiter.granted.complete(true)) {
                waiter.owner.release(waiter.bytes);
            }
        }
    }

    /** Under the lock. */
    void resize(ReservedMemory reservation, long bytes) {
        long before = reservation.bytes;
        reservation.bytes = bytes;
        used += bytes - before;
        smallBytes += (bytes <= smallLimit() ? bytes : 0) - (before <= smallLimit() ? before : 0);
        if (bytes > smallLimit()) {
            large.add(reservation);
        } else if (before > smallLimit()) {
            large.remove(reservation);
        }
    }

    /** Under the lock. */
    void dequeue(Waiter waiter) {
        if (queueOf(waiter).remove(waiter)) {
            waiter.owner.waiters.remove(waiter);
            waiting--;
        }
    }

    private Set<Waiter> queueOf(Waiter waiter) {
        return waiter.kind == null
                ? smallQueue
                : largeQueues.computeIfAbsent(waiter.kind, kind -> new TreeSet<>(BY_DEADLINE));
    }

    private @Nullable Waiter next() {
        Waiter small = waiting == 0 ? null : first(smallQueue);
        if (small != null && fits(small.owner, small.bytes)) {
            return small;
        }
        Waiter other = waiting == 0 ? null : firstLarge();
        if (other != null && fits(other.owner, other.bytes)) {
            return other;
        }
        smallBlocked = small != null;
        largeBlocked = other != null;
        return null;
    }

    /** Those that hold memory come first, since they free it only when they finish. */
    private @Nullable Waiter firstLarge() {
        for (ReservedMemory holder : large) {
            if (!holder.waiters.isEmpty()) {
                return holder.waiters.get(0);
            }
        }
        for (Set<Waiter> queue : largeQueues.values()) {
            Waiter first = first(queue);
            if (first != null) {
                return first;
            }
        }
        return null;
    }

    private @Nullable Waiter first(Set<Waiter> queue) {
        for (Waiter waiter : queue) {
            if (!isBehind(waiter.owner)) {
                return waiter;
            }
        }
        return null;
    }

    private boolean isBehind(ReservedMemory reservation) {
        return reservation.recipient.unsentBytes() > limit / 8;
    }

    private boolean fits(ReservedMemory to, long bytes) {
        if (to.bytes + bytes <= smallLimit()) {
            return used + bytes <= limit || smallBytes + bytes <= limit / 8;
        }
        return fitsLarge(bytes)
                || large.isEmpty()
                || (large.iterator().next().equals(to)
                        && large.stream().skip(1).noneMatch(other -> other.waiters.isEmpty()));
    }

    private boolean fitsLarge(long bytes) {
        return used + bytes <= limit - limit / 8;
    }
}
