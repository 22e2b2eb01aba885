package io.raftmq.store.raft.sim;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.raftmq.store.raft.sim.Witness.Exchange;
import io.raftmq.store.transport.CommitRequests;
import io.raftmq.store.transport.frame.Frame;
import io.raftmq.store.transport.frame.FrameCodec;
import io.raftmq.store.transport.frame.FrameKind;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** One connection from a node to another. A frame is witnessed as soon as it is sent, and delivered when the topology allows it. */
final class Link {
    private static final Message BUSY = ErrorResponse.newBuilder()
            .setErrorCode(RaftError.EBUSY.getNumber())
            .setErrorMsg("refused by the test")
            .build();

    final char from;
    final char to;
    private final Network network;
    private final FrameSocket caller;
    private final FrameSocket callee;
    private final Direction requests;
    private final Direction responses;
    private final Map<Long, Exchange> unanswered = new ConcurrentHashMap<>();
    /** Calls have positive correlation ids, so the response to a request with one of these goes to nobody. */
    private final AtomicLong unasked = new AtomicLong();
    /** An end has gone down: nothing is carried any more, even if the sockets stay open. */
    private volatile boolean dead;

    private interface Delivery {
        void run() throws IOException;
    }

    private record Delayed(long dueNanos, Delivery delivery) {}

    Link(Network network, char from, char to, FrameSocket caller, FrameSocket callee) {
        this.network = network;
        this.from = from;
        this.to = to;
        this.caller = caller;
        this.callee = callee;
        this.requests = new Direction(from, to);
        this.responses = new Direction(to, from);
    }

    /** Carries frames until the connection ends. */
    void run(byte[] hello) {
        network.later(() -> carry(() -> fromCallee(callee.read())));
        requests.pass(() -> callee.write(hello));
        carry(() -> fromCaller(caller.read()));
    }

    private void carry(Delivery next) {
        try {
            while (true) {
                next.run();
            }
        } catch (IOException ended) {
            if (!dead) {
                close();
            }
        } catch (RuntimeException e) {
            network.faults.fatal("the test's proxy", e);
        }
    }

    private void fromCaller(byte[] bytes) {
        Frame frame = FrameSocket.frame(bytes);
        if (dead) {
            return;
        }
        if (frame.header().kind() != FrameKind.REQUEST) {
            requests.pass(() -> callee.write(bytes));
            return;
        }
        long correlation = frame.header().correlation();
        Message request = FrameCodec.decode(frame);
        FieldDescriptor groupId = request.getDescriptorForType().findFieldByName("group_id");
        if (groupId == null) {
            List<AppendEntriesRequest> notices = CommitRequests.heartbeatsIn(request);
            notices.forEach(notice -> network.group(notice.getGroupId()).witness.noticeSent(from, to, notice));
            requests.pass(() -> {
                if (notices.stream()
                        .allMatch(
                                notice -> network.group(notice.getGroupId()).tap.admitted(from, to, notice) != null)) {
                    callee.write(bytes);
                } else {
                    refuse(correlation); // the other groups fall back to heartbeats
                }
            });
            return;
        }
        Group group = network.group((String) request.getField(groupId));
        Exchange exchange = group.witness.sent(from, to, request);
        requests.pass(() -> {
            CompletableFuture<?> delay = group.tap.probeDelay(to, request);
            if (delay == null) {
                deliver(exchange, correlation, bytes);
            } else {
                var unused = delay.thenRunAsync(
                        () -> requests.pass(() -> deliver(exchange, correlation, bytes)), network::later);
            }
        });
    }

    @SuppressWarnings("ReferenceEquality")
    private void deliver(Exchange exchange, long correlation, byte[] bytes) throws IOException {
        Message admitted = exchange.group.tap.admitted(from, to, exchange.request);
        // While this thread was descheduled, a history may have cut the link and then ended the request's stall.
        if (!requests.isOpen()) {
            requests.putBack(() -> deliver(exchange, correlation, bytes));
            return;
        }
        if (admitted == exchange.request) {
            write(exchange, correlation, bytes);
            if (admitted instanceof InstallSnapshotRequest && exchange.group.tap.repeatsInstalls) {
                writeUnasked(exchange.group, from, admitted);
            }
            return;
        }
        refuse(correlation);
        if (admitted != null) {
            writeUnasked(exchange.group, from, admitted);
        }
    }

    private void write(Exchange exchange, long correlation, byte[] bytes) throws IOException {
        unanswered.put(correlation, exchange);
        exchange.group.witness.delivers(exchange);
        callee.write(bytes);
    }

    private void writeUnasked(Group group, char sender, Message request) throws IOException {
        long correlation = unasked.decrementAndGet();
        write(
                group.witness.repeated(sender, to, request),
                correlation,
                FrameSocket.encode(FrameKind.REQUEST, correlation, request));
    }

    /** Delivers a request in the name of {@code sender}, whose connection this need not be. */
    void replay(Group group, char sender, Message request) {
        requests.pass(() -> writeUnasked(group, sender, request));
    }

    private void refuse(long correlation) throws IOException {
        caller.write(FrameSocket.encode(FrameKind.RESPONSE, correlation, BUSY));
    }

    private void fromCallee(byte[] bytes) {
        Frame frame = FrameSocket.frame(bytes);
        long correlation = frame.header().correlation();
        Exchange exchange = frame.header().kind() == FrameKind.RESPONSE ? unanswered.remove(correlation) : null;
        if (dead) {
            return;
        }
        if (exchange == null) {
            responses.pass(() -> caller.write(bytes));
            return;
        }
        Message response = FrameCodec.decode(frame);
        exchange.group.witness.responded(exchange, response);
        if (correlation >= 0) {
            responses.pass(() -> {
                if (exchange.group.tap.losesResponsesOf(to)) {
                    refuse(correlation);
                } else {
                    exchange.group.witness.returns(exchange, response);
                    caller.write(bytes);
                }
            });
        }
    }

    boolean isUsable() {
        return !dead && requests.isOpen();
    }

    /** Does not wait. */
    void noteEnds() {
        Topology now = network.topology();
        dead |= !now.isUp(from) || !now.isUp(to);
    }

    void cut() {
        dead = true;
    }

    void topologyChanged() {
        Topology now = network.topology();
        if (now.connects(from, to) ? dead : !now.silent()) {
            close();
        } else {
            requests.resume();
            responses.resume();
        }
    }

    void close() {
        dead = true;
        network.forget(this);
        caller.close();
        callee.close();
    }

    /** The frames that one end sends, in order. */
    private final class Direction {
        private final char source;
        private final char target;
        private final Deque<Delayed> backlog = new ArrayDeque<>();
        private boolean draining;

        Direction(char source, char target) {
            this.source = source;
            this.target = target;
        }

        boolean isOpen() {
            Topology now = network.topology();
            return now.connects(from, to) && !now.isMuted(source, target);
        }

        void pass(Delivery delivery) {
            long delay = network.delayNanos.getOrDefault(source, 0L);
            boolean now;
            synchronized (this) {
                now = delay == 0 && backlog.isEmpty() && !draining && isOpen();
                if (!now) {
                    backlog.add(new Delayed(System.nanoTime() + delay, delivery));
                }
            }
            if (now) {
                make(delivery);
            } else {
                resume();
            }
        }

        synchronized void putBack(Delivery delivery) {
            backlog.addFirst(new Delayed(System.nanoTime(), delivery));
            resume();
        }

        synchronized void resume() {
            if (!draining && !backlog.isEmpty() && isUsableNow()) {
                draining = true;
                network.later(this::drain);
            }
        }

        private boolean isUsableNow() {
            return !dead && isOpen();
        }

        private void drain() {
            try {
                for (Delayed next = next(); next != null; next = next()) {
                    TimeUnit.NANOSECONDS.sleep(next.dueNanos() - System.nanoTime());
                    make(next.delivery());
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        private synchronized @Nullable Delayed next() {
            Delayed next = isUsableNow() ? backlog.poll() : null;
            draining = next != null;
            return next;
        }

        private void make(Delivery delivery) {
            try {
                if (!dead) {
                    delivery.run();
                }
            } catch (IOException ended) {
                if (!dead) {
                    close();
                }
            } catch (RuntimeException e) {
                network.faults.fatal("the test's proxy", e);
            }
        }
    }
}
