package com.lmax.disruptor.dsl;

import com.lmax.disruptor.EventFactory;
import com.lmax.disruptor.EventHandler;
import com.lmax.disruptor.ExceptionHandler;
import com.lmax.disruptor.Place;
import com.lmax.disruptor.RingBuffer;
import com.lmax.disruptor.Rings;
import com.lmax.disruptor.WaitStrategy;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/** Puts a ring together, as JRaft asks for it. */
public final class Disruptor<T> {
    private final EventFactory<T> factory;
    private final int size;
    private final Place place;
    private @Nullable EventHandler<? super T> handler;
    private @Nullable ExceptionHandler<? super T> failures;
    private @Nullable RingBuffer<T> ring;

    /**
     * A ring to be.
     *
     * @param threads not used: {@link Rings} says where its events are handled
     */
    public Disruptor(
            EventFactory<T> factory, int size, ThreadFactory threads, ProducerType producers, WaitStrategy strategy) {
        this.factory = factory;
        this.size = size;
        this.place = Rings.placeOf(factory);
    }

    /** Takes the one handler. */
    @SafeVarargs
    @SuppressWarnings("varargs")
    public final EventHandlerGroup<T> handleEventsWith(EventHandler<? super T>... handlers) {
        if (handlers.length != 1 || handler != null) {
            throw new IllegalArgumentException("a ring supports only one handler");
        }
        handler = handlers[0];
        return new EventHandlerGroup<>();
    }

    public void setDefaultExceptionHandler(ExceptionHandler<? super T> handler) {
        failures = handler;
    }

    /** The ring, open for events. */
    public RingBuffer<T> start() {
        if (handler == null || failures == null || ring != null) {
            throw new IllegalStateException(
                    "a ring requires an event handler and an exception handler, and can be started only once");
        }
        ring = new RingBuffer<>(factory, size, place, handler, failures);
        return ring;
    }

    /** Returns when all that was published is handled. */
    public void shutdown() {
        if (ring != null) {
            ring.awaitEmpty();
        }
    }
}
