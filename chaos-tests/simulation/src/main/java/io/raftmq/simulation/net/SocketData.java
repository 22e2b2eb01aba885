package io.raftmq.simulation.net;

import io.raftmq.simulation.scheduler.Jdk;
import io.raftmq.simulation.scheduler.Replaces;
import io.raftmq.simulation.scheduler.Scheduler;
import java.io.FileDescriptor;
import java.io.IOException;

/** Replaces the JDK's native reads and writes on sockets. None blocks: the JDK then polls, also for a blocking socket. */
public final class SocketData {
    private static final String DISPATCHER = "sun/nio/ch/SocketDispatcher";

    /** A struct iovec is an address and a length. */
    private static final long IOVEC_BYTES = 2L * Long.BYTES;

    private interface Transfer {
        int apply(long memory, int length) throws IOException;
    }

    private SocketData() {}

    /** Makes {@code FileChannel.transferTo} use ordinary writes. */
    public static void disableSendfile() {
        Jdk.overwrite(Jdk.field("sun.nio.ch.FileChannelImpl", "transferToDirectNotSupported"), true);
    }

    @Replaces(DISPATCHER)
    public static int read0(FileDescriptor socket, long memory, int length) throws IOException {
        Endpoint endpoint = Sockets.endpoint(socket);
        return endpoint == null
                ? (int) Jdk.callNative("SocketDispatcher", "read0", socket, memory, length)
                : endpoint.read(memory, length);
    }

    @Replaces(DISPATCHER)
    public static long readv0(FileDescriptor socket, long vector, int count) throws IOException {
        return transferAll(vector, count, (memory, length) -> read0(socket, memory, length));
    }

    @Replaces(DISPATCHER)
    public static int write0(FileDescriptor socket, long memory, int length) throws IOException {
        Endpoint endpoint = Sockets.endpoint(socket);
        return endpoint == null
                ? (int) Jdk.callNative("SocketDispatcher", "write0", socket, memory, length)
                : endpoint.write(memory, length);
    }

    @Replaces(DISPATCHER)
    public static long writev0(FileDescriptor socket, long vector, int count) throws IOException {
        return transferAll(vector, count, (memory, length) -> write0(socket, memory, length));
    }

    @Replaces("sun/nio/ch/Net")
    public static int available(FileDescriptor socket) throws IOException {
        Endpoint endpoint = Sockets.endpoint(socket);
        return endpoint == null ? (int) Jdk.callNative("Net", "available", socket) : endpoint.available();
    }

    @Replaces("sun/nio/ch/Net")
    public static int poll(FileDescriptor socket, int events, long millis) throws IOException {
        Endpoint endpoint = Sockets.endpoint(socket);
        if (endpoint == null) {
            return (int) Jdk.callNative("Net", "poll", socket, events, millis);
        }
        if ((endpoint.readyEvents() & events) == 0) {
            endpoint.pollers.await(Scheduler.require(), millis < 0 ? Scheduler.FOREVER : Scheduler.afterMillis(millis));
        }
        return endpoint.readyEvents() & events;
    }

    private static long transferAll(long vector, int count, Transfer transfer) throws IOException {
        long total = 0;
        for (int i = 0; i < count; i++) {
            long entry = vector + i * IOVEC_BYTES;
            int length = (int) Jdk.getLong(entry + Long.BYTES);
            int done = transfer.apply(Jdk.getLong(entry), length);
            if (done < length) {
                return total == 0 ? done : total + Math.max(0, done);
            }
            total += done;
        }
        return total;
    }
}
