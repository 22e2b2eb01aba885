package com.lmax.disruptor;

import static org.assertj.core.api.Assertions.assertThat;

import com.lmax.disruptor.dsl.Disruptor;
import com.lmax.disruptor.dsl.ProducerType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class RingBufferTest {
    private static final int SIZE = 4;

    /** A place whose tasks run when the test says so. */
    private static final class Corner implements Place {
        final Queue<Runnable> tasks = new ArrayDeque<>();
        boolean here = true;

        @Override
        public boolean isHere() {
            return here;
        }

        @Override
        public void execute(Runnable task) {
            tasks.add(task);
        }

        void runAll() {
            for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                task.run();
            }
        }
    }

    private final Corner corner = new Corner();
    private final List<String> handled = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private final RingBuffer<String[]> ring = ring(() -> new String[1]);

    private RingBuffer<String[]> ring(EventFactory<String[]> events) {
        List<RingBuffer<String[]>> made = new ArrayList<>();
        new Rings(corner, new Corner(), new Corner()).during(() -> {
            Disruptor<String[]> disruptor =
                    new Disruptor<>(events, SIZE, Thread::new, ProducerType.MULTI, new BlockingWaitStrategy());
            disruptor.handleEventsWith((event, sequence, end) -> {
                if (event[0].equals("bad")) {
                    throw new IllegalStateException("bad");
                }
                handled.add(sequence + event[0] + (end ? "." : ""));
            });
            disruptor.setDefaultExceptionHandler(new ExceptionHandler<Object>() {
                @Override
                public void handleEventException(Throwable failure, long sequence, Object event) {
                    failures.add(sequence + ((String[]) event)[0]);
                }

                @Override
                public void handleOnStartException(Throwable failure) {}

                @Override
                public void handleOnShutdownException(Throwable failure) {}
            });
            made.add(disruptor.start());
        });
        return made.get(0);
    }

    private void publish(String... texts) {
        for (String text : texts) {
            ring.publishEvent((event, sequence) -> event[0] = text);
        }
    }

    @Test
    void whatWaitedTogetherIsABatch() {
        publish("a", "b");
        assertThat(corner.tasks).as("one task for both").hasSize(1);
        corner.runAll();
        publish("c");
        corner.runAll();
        assertThat(handled).containsExactly("0a", "1b.", "2c.");
    }

    @Test
    void whoAsksFirstIsRefusedWhenItIsFullAndWhoDoesNotIsNeverHeldUp() {
        publish("a", "b", "c");
        assertThat(ring.hasAvailableCapacity(1)).isTrue();
        assertThat(ring.hasAvailableCapacity(2)).isFalse();
        assertThat(ring.tryPublishEvent((event, sequence) -> event[0] = "d")).isTrue();
        assertThat(ring.tryPublishEvent((event, sequence) -> event[0] = "e")).isFalse();
        publish("f");
        corner.runAll();
        assertThat(handled).containsExactly("0a", "1b", "2c", "3d.", "4f.");
        assertThat(ring.remainingCapacity()).isEqualTo(SIZE);
    }

    @Test
    void aHandlerThatFailsIsToldOfAndTheRingGoesOn() {
        publish("a", "bad", "c");
        corner.runAll();
        assertThat(handled).containsExactly("0a", "2c.");
        assertThat(failures).containsExactly("1bad");
    }

    @Test
    void nothingIsHandledOnAThreadThatIsNoLongerTheRightOne() {
        publish("a");
        Runnable late = corner.tasks.remove();
        corner.here = false;
        publish("b");
        late.run();
        assertThat(handled).isEmpty();
        assertThat(corner.tasks).as("it moved along").hasSize(1);
        corner.here = true;
        corner.runAll();
        assertThat(handled).containsExactly("0a", "1b.");
    }

    @Test
    void whoMayWaitHasAPlaceOfItsOwn() {
        class LogManagerEvents implements EventFactory<String[]> {
            @Override
            public String[] newInstance() {
                return new String[1];
            }
        }
        class ReadOnlyServiceEvents extends LogManagerEvents {}
        for (EventFactory<String[]> events : List.of(new LogManagerEvents(), new ReadOnlyServiceEvents())) {
            ring(events).publishEvent((event, sequence) -> event[0] = "x");
        }
        assertThat(corner.tasks).isEmpty();
    }
}
