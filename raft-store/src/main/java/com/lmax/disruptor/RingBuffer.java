package com.lmax.disruptor;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * Events on their way to a handler: in order, one at a time, what waited together as a batch. Thread-safe.
 *
 * <p>Its size bounds who asks first ({@link #tryPublishEvent}, {@link #hasAvailableCapacity}). Who does not is never held up, for
 * a step may publish to the next one on the very thread that would have to make room. What may come so is bounded by what JRaft
 * lets in before: by entries in memory, by requests in flight.
 */
public final class RingBuffer<E> {
    /** How many batches in a row before others at the same place get their turn. */
    private static final int TURN = 16;

    private final EventFactory<E> factory;
    private final int size;
    private final Place place;
    private final EventHandler<? super E> handler;
    private final ExceptionHandler<? super E> failures;
    private final ArrayDeque<E> waiting = new ArrayDeque<>();
    private final Backlog backlog = new WaitingEvents();
    private long published;
    private long handled;
    private boolean scheduled;

    public RingBuffer(
            EventFactory<E> factory,
            int size,
            Place place,
            EventHandler<? super E> handler,
            ExceptionHandler<? super E> failures) {
        this.factory = factory;
        this.size = size;
        this.place = place;
        this.handler = handler;
        this.failures = failures;
    }

    /** Publishes an event, whatever waits. */
    public void publishEvent(EventTranslator<E> translator) {
        publish(translator, Long.MAX_VALUE);
    }

    /** Publishes an event if there is room for it. */
    public boolean tryPublishEvent(EventTranslator<E> translator) {
        return publish(translator, size);
    }

    private boolean publish(EventTranslator<E> translator, long bound) {
        synchronized (this) {
            if (published - handled >= bound) {
                return false;
            }
            // A new one each time: a handler may keep what it was given until its batch ends.
            E event = factory.newInstance();
            translator.translateTo(event, published++);
            waiting.add(event);
            if (scheduled) {
                return true;
            }
            scheduled = true;
        }
        schedule();
        return true;
    }

    /** If there is no thread for it, the next who publishes tries again. */
    private void schedule() {
        try {
            place.schedule(backlog);
        } catch (Throwable e) {
            synchronized (this) {
                scheduled = false;
                notifyAll();
            }
            throw e;
        }
    }

    private void work() {
        List<E> batch = new ArrayList<>();
        for (int turn = 0; turn < TURN; turn++) {
            long first;
            synchronized (this) {
                handled += batch.size();
                first = handled;
                batch.clear();
                if (waiting.isEmpty()) {
                    scheduled = false;
                    notifyAll();
                    return;
                }
                // Asked once the events are in sight, so that whoever moves the place first and publishes then is
                // obeyed.
                if (!place.isHere()) {
                    break;
                }
                while (batch.size() < size && !waiting.isEmpty()) {
                    batch.add(waiting.remove());
                }
            }
            handle(batch, first);
        }
        finishTurn(batch.size());
    }

    private void finishTurn(int count) {
        synchronized (this) {
            handled += count;
            if (waiting.isEmpty()) {
                scheduled = false;
                notifyAll();
                return;
            }
        }
        schedule();
    }

    private final class WaitingEvents implements Backlog {
        @Override
        public List<?> peek(int limit) {
            List<E> first = new ArrayList<>();
            synchronized (RingBuffer.this) {
                for (Iterator<E> events = waiting.iterator(); first.size() < limit && events.hasNext(); ) {
                    first.add(events.next());
                }
            }
            return first;
        }

        @Override
        public void handleFirst(int count) {
            List<E> batch = new ArrayList<>(count);
            long first;
            synchronized (RingBuffer.this) {
                first = handled;
                while (batch.size() < count) {
                    batch.add(waiting.remove());
                }
            }
            handle(batch, first);
            finishTurn(count);
        }

        @Override
        public void handleAll() {
            work();
        }
    }

    private void handle(List<E> batch, long first) {
        for (int i = 0; i < batch.size(); i++) {
            E event = batch.get(i);
            try {
                handler.onEvent(event, first + i, i == batch.size() - 1);
            } catch (Throwable e) {
                failures.handleEventException(e, first + i, event);
            }
        }
    }

    /** Whether so many events more would find room. */
    public synchronized boolean hasAvailableCapacity(int events) {
        return remainingCapacity() >= events;
    }

    public synchronized long remainingCapacity() {
        return Math.max(0, size - (published - handled));
    }

    public int getBufferSize() {
        return size;
    }

    /** Returns when all that was published is handled. */
    public synchronized void awaitEmpty() {
        boolean interrupted = false;
        while (scheduled) {
            try {
                wait();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
