package io.raftmq.simulation.net;

import io.raftmq.simulation.scheduler.Jdk;
import io.raftmq.simulation.scheduler.Replaces;
import io.raftmq.simulation.scheduler.Scheduler;
import io.raftmq.simulation.scheduler.Task;
import io.raftmq.simulation.scheduler.WaitQueue;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Replaces epoll below the JDK's selectors. Only simulated threads and TCP sockets can use a selector. */
public final class Selectors {
    private static final String EPOLL = "sun/nio/ch/EPoll";
    private static final String EVENT_FD = "sun/nio/ch/EventFD";
    private static final int EPOLL_CTL_DEL = 2;
    private static final long EVENT_BYTES = (int) Jdk.read(Jdk.field("sun.nio.ch.EPoll", "SIZEOF_EPOLLEVENT"), null);
    private static final long FD_OFFSET = (int) Jdk.read(Jdk.field("sun.nio.ch.EPoll", "OFFSETOF_FD"), null);

    /** By the descriptors of both the epoll instance and its eventfd. An entry stays until its number is reused. */
    private static final Map<Integer, Epoll> INSTANCES = new HashMap<>();

    /** A socket's registration with one selector. */
    static final class Interest {
        private final Epoll epoll;
        private final int descriptor;
        private final Endpoint endpoint;
        private final int events;
        private boolean candidate;

        private Interest(Epoll epoll, int descriptor, Endpoint endpoint, int events) {
            this.epoll = epoll;
            this.descriptor = descriptor;
            this.endpoint = endpoint;
            this.events = events;
        }

        void changed() {
            if (!candidate) {
                candidate = true;
                epoll.candidates.add(this);
            }
            epoll.waiters.wakeAll();
        }
    }

    private static final class Epoll {
        final Map<Integer, Interest> interests = new HashMap<>();

        /** Those that have changed since they were last found not to be ready. */
        final ArrayDeque<Interest> candidates = new ArrayDeque<>();

        final WaitQueue waiters = new WaitQueue();
        int wakeupDescriptor = -1;
        boolean wokenUp;

        int collect(long events, int max) {
            int count = 0;
            if (wokenUp) {
                put(events, count++, wakeupDescriptor, Endpoint.READABLE);
            }
            for (int left = candidates.size(); left > 0 && count < max; left--) {
                Interest interest = candidates.remove();
                int ready = interest.endpoint.readyEvents() & interest.events;
                interest.candidate = ready != 0;
                if (ready != 0) {
                    put(events, count++, interest.descriptor, ready);
                    candidates.add(interest);
                }
            }
            return count;
        }
    }

    private Selectors() {}

    @Replaces(EPOLL)
    public static int create() throws IOException {
        Scheduler.require();
        int descriptor = (int) Jdk.callNative("EPoll", "create");
        INSTANCES.put(descriptor, new Epoll());
        return descriptor;
    }

    @Replaces(EPOLL)
    public static int ctl(int instance, int operation, int descriptor, int events) {
        Epoll epoll = instance(instance);
        if (epoll.wakeupDescriptor < 0) { // a selector registers its eventfd first
            epoll.wakeupDescriptor = descriptor;
            INSTANCES.put(descriptor, epoll);
            return 0;
        }
        Interest previous = epoll.interests.remove(descriptor);
        if (previous != null) {
            previous.endpoint.interests.remove(previous);
            epoll.candidates.remove(previous);
        }
        if (operation != EPOLL_CTL_DEL) {
            Endpoint endpoint = Objects.requireNonNull(Sockets.endpoint(descriptor), "not a simulated TCP socket");
            Interest interest = new Interest(epoll, descriptor, endpoint, events);
            endpoint.interests.add(interest);
            epoll.interests.put(descriptor, interest);
            interest.changed();
        }
        return 0;
    }

    @Replaces(EPOLL)
    public static int wait(int instance, long events, int max, int millis) {
        Epoll epoll = instance(instance);
        Task task = Scheduler.require();
        long deadline = millis < 0 ? Scheduler.FOREVER : Scheduler.afterMillis(millis);
        int count = epoll.collect(events, max);
        if ((count > 0 || millis == 0) && Scheduler.random().nextInt(4) == 0) {
            Scheduler.block(task, Scheduler.now()); // or a busy event loop would never let another thread run
            count = epoll.collect(events, max);
        }
        while (count == 0 && Scheduler.now() < deadline) {
            epoll.waiters.await(task, deadline);
            count = epoll.collect(events, max);
        }
        return count;
    }

    @Replaces(EVENT_FD)
    public static int set0(int descriptor) {
        Epoll epoll = instance(descriptor);
        epoll.wokenUp = true;
        epoll.waiters.wakeAll();
        return Long.BYTES;
    }

    @Replaces(value = "sun/nio/ch/IOUtil", in = EVENT_FD)
    public static boolean drain(int descriptor) {
        instance(descriptor).wokenUp = false;
        return true;
    }

    private static Epoll instance(int descriptor) {
        Scheduler.require();
        return Objects.requireNonNull(INSTANCES.get(descriptor));
    }

    private static void put(long events, int index, int descriptor, int ready) {
        Jdk.putInt(events + index * EVENT_BYTES, ready);
        Jdk.putInt(events + index * EVENT_BYTES + FD_OFFSET, descriptor);
    }
}
