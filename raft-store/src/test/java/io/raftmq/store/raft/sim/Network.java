package io.raftmq.store.raft.sim;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.util.NetUtil;
import io.raftmq.store.FreePorts;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.transport.CommitRequests;
import io.raftmq.store.transport.frame.Frame;
import io.raftmq.store.transport.frame.FrameCodec;
import io.raftmq.store.transport.frame.FrameHeader;
import io.raftmq.store.transport.frame.FrameKind;
import io.raftmq.store.transport.frame.Hello;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * A proxy on loopback in front of each node. It enforces the {@link Topology}, and reads the frames so that a {@link Tap} can
 * stall one replica of one group at any log index.
 */
final class Network implements AutoCloseable {
    private static final InetAddress HOST = NetUtil.LOCALHOST4;
    private static final int MAX_BODY = 16 << 20;
    private static final int BUFFER_BYTES = 64 << 10;
    /** No call has this correlation id, so the sender ignores the response. */
    private static final long UNASKED = -1;

    private static final Message BUSY = ErrorResponse.newBuilder()
            .setErrorCode(RaftError.EBUSY.getNumber())
            .setErrorMsg("stalled by the test")
            .build();

    private final Executor threads;
    private final List<ServerSocket> listeners = new ArrayList<>();
    private final List<PeerAddress> addresses = new ArrayList<>();
    private final Map<Character, Integer> storePorts = new ConcurrentHashMap<>();
    private final Map<String, Tap> taps = new ConcurrentHashMap<>();
    private final Set<Link> links = ConcurrentHashMap.newKeySet();
    private volatile Topology topology = Topology.HEALTHY.withDown(Set.copyOf(Topology.NODES));

    Network(Executor threads) {
        this.threads = threads;
        for (char node : Topology.NODES) {
            try {
                ServerSocket listener = new ServerSocket(FreePorts.next(), 64, HOST);
                listeners.add(listener);
                addresses.add(new PeerAddress(HOST.getHostAddress(), listener.getLocalPort(), 0));
                threads.execute(() -> accept(listener, node));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** The address by which the other nodes know {@code node}. */
    PeerAddress address(char node) {
        return addresses.get(Topology.NODES.indexOf(node));
    }

    char node(PeerAddress address) {
        return Topology.NODES.get(addresses.indexOf(address));
    }

    void forward(char node, int storePort) {
        storePorts.put(node, storePort);
    }

    void tap(String group, Tap tap) {
        taps.put(group, tap);
    }

    Topology topology() {
        return topology;
    }

    synchronized void become(Topology next) {
        topology = next;
        for (Link link : links) {
            boolean delayed = next.silent() && next.isUp(link.from) && next.isUp(link.to);
            if (!next.connects(link.from, link.to) && !delayed) {
                link.close();
            }
        }
        notifyAll();
    }

    @Override
    public void close() {
        become(topology.withDown(Set.copyOf(Topology.NODES)));
        listeners.forEach(Network::closeQuietly);
    }

    private void accept(ServerSocket listener, char to) {
        try {
            while (true) {
                Socket caller = listener.accept();
                threads.execute(() -> serve(caller, to));
            }
        } catch (IOException closed) {
            // The simulation is over.
        }
    }

    private void serve(Socket callerSocket, char to) {
        try (callerSocket) {
            End caller = new End(callerSocket);
            byte[] hello = caller.read();
            char from = node(PeerAddress.parse(Hello.decode(frame(hello).body()).from() + ":0"));
            if (!topology.connects(from, to)) {
                return;
            }
            try (Socket store = new Socket(HOST, Objects.requireNonNull(storePorts.get(to)))) {
                Link link = new Link(from, to, caller, new End(store));
                if (admit(link)) {
                    link.callee.write(hello, true);
                    threads.execute(link::carryResponses);
                    link.carryRequests();
                }
            }
        } catch (IOException broken) {
            // The caller dials again.
        }
    }

    private synchronized boolean admit(Link link) {
        return topology.connects(link.from, link.to) && links.add(link);
    }

    private synchronized void awaitConnected(Link link) throws InterruptedException {
        while (!topology.connects(link.from, link.to) && links.contains(link)) {
            wait();
        }
    }

    private static Frame frame(byte[] bytes) {
        ByteBuf buffer = Unpooled.wrappedBuffer(bytes);
        return new Frame(FrameHeader.read(buffer, MAX_BODY), buffer.slice());
    }

    private static byte[] encode(FrameKind kind, long correlation, Message message) {
        ByteBuf frame = FrameCodec.encode(UnpooledByteBufAllocator.DEFAULT, kind, correlation, message, MAX_BODY);
        byte[] bytes = new byte[frame.readableBytes()];
        frame.readBytes(bytes).release();
        return bytes;
    }

    /** The request that a leader with only the entries up to {@code limit} would have sent. */
    private static AppendEntriesRequest upTo(long limit, AppendEntriesRequest append) {
        var entries = append.getEntriesList().subList(0, (int) (limit - append.getPrevLogIndex()));
        int bytes = entries.stream().mapToInt(entry -> (int) entry.getDataLen()).sum();
        return append.toBuilder()
                .clearEntries()
                .addAllEntries(entries)
                .setData(append.getData().substring(0, bytes))
                .build();
    }

    private static void closeQuietly(Closeable socket) {
        try {
            socket.close();
        } catch (IOException broken) {
            // It is closed all the same.
        }
    }

    /** One connection from a node to another. */
    private final class Link {
        final char from;
        final char to;
        final End caller;
        final End callee;

        Link(char from, char to, End caller, End callee) {
            this.from = from;
            this.to = to;
            this.caller = caller;
            this.callee = callee;
        }

        void carryRequests() {
            carry(caller, callee);
        }

        void carryResponses() {
            carry(callee, caller);
        }

        private void carry(End source, End target) {
            try {
                while (true) {
                    byte[] bytes = source.read();
                    if (!topology.connects(from, to)) {
                        awaitConnected(this);
                    }
                    target.write(filter(bytes), source.isDrained());
                }
            } catch (IOException | InterruptedException ended) {
                close();
            }
        }

        /** What is passed on in place of a frame; perhaps nothing. */
        private byte[] filter(byte[] bytes) throws IOException {
            Frame frame = frame(bytes);
            if (frame.header().kind() != FrameKind.REQUEST) {
                return bytes;
            }
            Message request = FrameCodec.decode(frame);
            for (AppendEntriesRequest notice : CommitRequests.heartbeatsIn(request)) {
                if (tap(notice.getGroupId()).limit(from, to, notice.getTerm(), 0) < 0) {
                    refuse(frame); // the other groups fall back to heartbeats
                    return new byte[0];
                }
            }
            if (request instanceof AppendEntriesRequest append) {
                Tap tap = tap(append.getGroupId());
                long last = append.getEntriesCount() == 0 ? 0 : append.getPrevLogIndex() + append.getEntriesCount();
                long limit = tap.limit(from, to, append.getTerm(), last);
                CompletableFuture<?> delay = last == 0 && limit >= 0 && append.hasData() ? tap.probeDelay(to) : null;
                if (delay != null) {
                    var unused = delay.thenRunAsync(() -> passLate(bytes), threads);
                    return new byte[0];
                }
                if (last > limit) {
                    refuse(frame);
                    return append.getPrevLogIndex() < limit
                            ? encode(FrameKind.REQUEST, UNASKED, upTo(limit, append))
                            : new byte[0];
                }
            } else if (request instanceof InstallSnapshotRequest install) {
                long last = install.getMeta().getLastIncludedIndex();
                if (last > tap(install.getGroupId()).limit(from, to, install.getTerm(), last)) {
                    refuse(frame);
                    return new byte[0];
                }
            } else if (request instanceof TimeoutNowRequest handover && tap(handover.getGroupId()).losesHandovers) {
                refuse(frame);
                return new byte[0];
            } else if (request instanceof RequestVoteRequest vote) {
                if (tap(vote.getGroupId()).isDeaf(to)) {
                    refuse(frame);
                    return new byte[0];
                }
                tap(vote.getGroupId()).candidates.add(from);
                tap(vote.getGroupId()).preVotesInARow.updateAndGet(count -> vote.getPreVote() ? count + 1 : 0);
            }
            return bytes;
        }

        private void passLate(byte[] request) {
            try {
                awaitConnected(this);
                callee.write(request, true);
            } catch (IOException | InterruptedException ended) {
                close();
            }
        }

        private Tap tap(String group) {
            return Objects.requireNonNull(taps.get(group), group);
        }

        private void refuse(Frame request) throws IOException {
            caller.write(encode(FrameKind.RESPONSE, request.header().correlation(), BUSY), true);
        }

        void close() {
            links.remove(this);
            closeQuietly(caller.socket);
            closeQuietly(callee.socket);
        }
    }

    /** A socket that is read and written in whole frames. */
    private static final class End {
        final Socket socket;
        private final DataInputStream in;
        private final OutputStream out;

        End(Socket socket) throws IOException {
            socket.setTcpNoDelay(true);
            this.socket = socket;
            this.in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES));
            this.out = new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES);
        }

        byte[] read() throws IOException {
            byte[] header = new byte[FrameHeader.LENGTH];
            in.readFully(header);
            int body =
                    FrameHeader.read(Unpooled.wrappedBuffer(header), MAX_BODY).bodyLength();
            byte[] frame = Arrays.copyOf(header, header.length + body);
            in.readFully(frame, header.length, body);
            return frame;
        }

        boolean isDrained() throws IOException {
            return in.available() == 0;
        }

        synchronized void write(byte[] frame, boolean flush) throws IOException {
            out.write(frame);
            if (flush) {
                out.flush();
            }
        }
    }
}
