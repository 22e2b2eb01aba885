package io.raftmq.simulation.scheduler;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The monitors of the threads that wait for their turn. Every {@code synchronized} searches them, so they are in a plain array. */
final class HeldMonitors {
    private @Nullable Object[] monitors = new Object[64];
    private int size;

    void addThoseOf(Task task) {
        for (Object monitor : task.monitors) {
            if (monitor != task.released) {
                if (size == monitors.length) {
                    monitors = Arrays.copyOf(monitors, 2 * size);
                }
                monitors[size++] = monitor;
            }
        }
    }

    void removeThoseOf(Task task) {
        for (Object monitor : task.monitors) {
            if (monitor != task.released) {
                int index = indexOf(monitor);
                monitors[index] = monitors[--size];
                monitors[size] = null;
            }
        }
    }

    boolean contains(Object monitor) {
        return indexOf(monitor) >= 0;
    }

    private int indexOf(Object monitor) {
        int index = size - 1;
        while (index >= 0 && monitors[index] != monitor) {
            index--;
        }
        return index;
    }
}
