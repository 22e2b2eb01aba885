package io.raftmq.broker.gateway.grpc.session;

import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.raftmq.broker.api.ReservedMemory;
import io.raftmq.broker.gateway.grpc.codec.StatusException;
import io.raftmq.broker.gateway.grpc.codec.Statuses;
import io.raftmq.broker.gateway.grpc.proto.Code;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * One call. It counts against the limits of its connection and the node until its handler has ended and its stream has closed,
 * so neither cancelling calls nor leaving responses unread frees any memory. Owned by the connection's event loop, except that
 * any thread may end it.
 */
public final class Rpc {
    /** HTTP/2's flow-control window. */
    static final int WINDOW_BYTES = 1 << 20;

    private static final int OVERHEAD_BYTES = 1_024;

    private final GrpcConnection connection;
    private final ReservedMemory memory;
    private final ServerCall<byte[], byte[]> call;
    private final @Nullable Deadline deadline = Context.current().getDeadline();
    private final AtomicBoolean ended = new AtomicBoolean();
    /** The handler and the stream. */
    private final AtomicInteger holders = new AtomicInteger(2);

    private final AtomicLong charged = new AtomicLong();
    private final long arrivedNanos = System.nanoTime();
    private volatile boolean cancelled;
    private @Nullable Client client;
    private @Nullable Runnable onCancel;
    private volatile @Nullable Runnable onStop;
    private boolean headersSent;
    private boolean handling;
    private boolean stream;
    private long bytesAfterEnd;
    private int stalledSeconds;

    Rpc(GrpcConnection connection, ServerCall<byte[], byte[]> call) {
        this.connection = connection;
        this.call = call;
        this.memory = connection.newReservation();
    }

    public Client client() {
        return Objects.requireNonNull(client);
    }

    /** For the messages that it responds with. */
    public ReservedMemory memory() {
        return memory;
    }

    /** For messages that are written to a stream. The caller closes it. */
    public ReservedMemory newReservation() {
        return connection.newReservation();
    }

    /** Whether a response can still reach the client. */
    public boolean isOpen() {
        return !cancelled && !ended.get();
    }

    /** Whether the client has waited in vain, so that its send must not be stored any more. Thread-safe. */
    public boolean isGivenUp() {
        return connection.server().node().server().pauses().isGivenUp(arrivedNanos, !cancelled);
    }

    /** Whether the call is open and the client has read what was written. */
    public boolean isReady() {
        return isOpen() && call.isReady();
    }

    /** The time until the client gives up, or {@code otherwise} if it has no deadline. */
    public long remainingMs(long otherwise) {
        return deadline == null ? otherwise : deadline.timeRemaining(TimeUnit.MILLISECONDS);
    }

    /** Runs the task on the event loop if the call is cancelled before all of its response has been sent. */
    public void onCancel(Runnable task) {
        onCancel = task;
    }

    /** Sets how a long poll is ended early when the node stops. */
    public void onStop(Runnable task) {
        onStop = task;
    }

    /** Ends a stream or a long poll. Clients reopen a stream that fails as unavailable. */
    void stopWaiting() {
        Runnable endPoll = onStop;
        if (stream && ended.compareAndSet(false, true)) {
            try {
                call.close(Status.UNAVAILABLE.withDescription("the node is stopping"), new Metadata());
            } finally {
                releaseHolder();
            }
        } else if (endPoll != null) {
            endPoll.run();
        }
    }

    /** Counts memory that the call holds until it is over. Returns false if that exceeds a limit. Thread-safe. */
    public boolean charge(long bytes) {
        charged.addAndGet(bytes);
        boolean fits = connection.take(bytes);
        if (holders.get() == 0) {
            connection.release(charged.getAndSet(0));
        }
        return fits;
    }

    /** Sends a message and leaves the stream open. */
    public void write(MessageLite message) {
        if (isOpen()) {
            send(message.toByteArray());
        }
    }

    public void respond(MessageLite response) {
        respond(List.of(response.toByteArray()));
    }

    /** Sends the messages and ends the call, unless it has ended. */
    public void respond(List<byte[]> messages) {
        if (!ended.compareAndSet(false, true)) {
            return;
        }
        onStop = null; // it would keep the messages in memory
        try {
            if (!cancelled) {
                long bytes = 0;
                for (byte[] message : messages) {
                    bytes += message.length;
                }
                if (memory.isEmpty()) {
                    charge(bytes);
                } else {
                    memory.sending(bytes);
                }
                messages.forEach(this::send);
                call.close(Status.OK, new Metadata());
            }
        } finally {
            releaseHolder();
        }
    }

    /** Errors travel as the status in a response. Clients take a gRPC error for a network failure. */
    public void fail(Throwable why) {
        if (!ended.get()) {
            connection.server().counters().refused().increment();
            respond(Statuses.only(Statuses.of(why)));
        }
    }

    public static StatusException memoryFull() {
        return new StatusException(
                Code.TOO_MANY_REQUESTS, "too many bytes are in flight on this connection or node; retry later");
    }

    private void send(byte[] message) {
        if (!headersSent) {
            headersSent = true;
            call.sendHeaders(new Metadata());
        }
        call.sendMessage(message);
    }

    boolean chargeOverhead() {
        return charge(OVERHEAD_BYTES);
    }

    void admitted(Client by) {
        client = by;
    }

    boolean isAdmitted() {
        return client != null;
    }

    void arrived(long bytes) {
        boolean fits = charge(bytes);
        if (ended.get()) {
            bytesAfterEnd += bytes;
            // The refusal resets the stream, unless the client keeps it from being sent.
            if (bytesAfterEnd > 2L * WINDOW_BYTES) {
                connection.close();
            }
        } else if (!fits) {
            fail(memoryFull());
        }
    }

    void handling(boolean ofStream) {
        handling = true;
        stream = ofStream;
        stalledSeconds = 0;
    }

    /** A stream's request has been handled. */
    void releaseRequest() {
        if (isOpen()) {
            connection.release(charged.getAndSet(OVERHEAD_BYTES) - OVERHEAD_BYTES);
        }
    }

    /** Called once a second. Returns for how long the client has not completed its request, or not read the response. */
    int countStall() {
        boolean stalled = !handling || ended.get() || (stream && (charged.get() > OVERHEAD_BYTES || !call.isReady()));
        stalledSeconds = stalled ? stalledSeconds + 1 : 0;
        return stalledSeconds;
    }

    void closed(boolean byCancel) {
        cancelled = byCancel;
        connection.closed(this);
        if (!handling || stream) {
            respond(List.of());
        }
        releaseHolder();
        if (byCancel && onCancel != null) {
            onCancel.run();
        }
    }

    private void releaseHolder() {
        if (holders.decrementAndGet() == 0) {
            memory.close();
            connection.release(charged.getAndSet(0));
        }
    }
}
