package io.raftmq.broker.tool.migrate;

import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.CommandCodec;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.RequestSigner;
import io.raftmq.client.Credentials;
import io.raftmq.client.FailureCode;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.wire.MalformedException;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Blocking requests in RocketMQ's classic protocol, one per connection at a time. All of them only read. Thread-safe. */
final class RemotingClient implements AutoCloseable {
    private static final int CONNECT_TIMEOUT_MS = 3_000;
    private static final int MAX_BODY_BYTES = 16 << 20;

    private final @Nullable Credentials keys;
    private final int timeoutMs;
    private final AtomicInteger numbers = new AtomicInteger();
    /** At most one per address and calling thread. */
    private final Map<String, Queue<Socket>> idle = new ConcurrentHashMap<>();

    RemotingClient(@Nullable Credentials keys, Duration timeout) {
        this.keys = keys;
        timeoutMs = (int) Math.min(timeout.toMillis(), 30_000);
    }

    /** @throws IllegalArgumentException unless the text is HOST:PORT */
    static InetSocketAddress parse(String address) {
        int colon = address.lastIndexOf(':');
        String port = address.substring(colon + 1);
        if (colon < 1 || !port.matches("[1-9][0-9]{0,4}") || Integer.parseInt(port) > 0xFFFF) {
            throw new IllegalArgumentException(
                    "RocketMQ's address " + RefusedException.quote(address) + " is not HOST:PORT");
        }
        return InetSocketAddress.createUnresolved(address.substring(0, colon), Integer.parseInt(port));
    }

    /** @throws RaftMqException with CONNECTION_LOST if no response arrives */
    Command call(String address, int code, Map<String, String> fields) {
        Command request = signed(Command.request(code, fields)).numbered(numbers.incrementAndGet(), false);
        Queue<Socket> pool = idle.computeIfAbsent(address, key -> new ConcurrentLinkedQueue<>());
        Socket reused = pool.poll();
        Socket socket = reused != null ? reused : new Socket(Proxy.NO_PROXY);
        try {
            if (reused == null) {
                InetSocketAddress name = parse(address);
                socket.connect(new InetSocketAddress(name.getHostString(), name.getPort()), CONNECT_TIMEOUT_MS);
                socket.setTcpNoDelay(true);
                socket.setSoTimeout(timeoutMs);
            }
            Command response = exchange(socket, request);
            pool.add(socket);
            return response;
        } catch (IOException | MalformedException e) {
            close(socket);
            if (reused != null && !(e instanceof SocketTimeoutException)) {
                return call(address, code, fields); // servers close idle connections
            }
            throw new RaftMqException(
                    FailureCode.CONNECTION_LOST, true, false, "no response from RocketMQ at " + address + ": " + e);
        }
    }

    private Command signed(Command request) {
        if (keys == null) {
            return request;
        }
        Map<String, String> fields = new HashMap<>(request.fields());
        fields.put(RequestSigner.ACCESS_KEY, keys.user());
        byte[] secret = new String(keys.password()).getBytes(StandardCharsets.UTF_8);
        fields.put(RequestSigner.SIGNATURE, new RequestSigner(secret).sign(request.withFields(fields)));
        return request.withFields(fields);
    }

    private static Command exchange(Socket socket, Command request) throws IOException {
        socket.getOutputStream().write(CommandCodec.encode(request));
        DataInputStream in = new DataInputStream(socket.getInputStream());
        while (true) {
            ByteBuffer lengths = ByteBuffer.wrap(read(in, CommandCodec.PREAMBLE));
            CommandCodec.Preamble preamble = CommandCodec.preamble(lengths.getInt(0), lengths.getInt(4));
            if (preamble.bodyBytes() > MAX_BODY_BYTES) {
                throw new MalformedException("a response of " + preamble.bodyBytes() + " bytes is too large");
            }
            Command command = CommandCodec.header(preamble.binary(), read(in, preamble.headerBytes()))
                    .withBody(read(in, preamble.bodyBytes()));
            if (command.isResponse() && command.opaque() == request.opaque()) {
                return command;
            }
        }
    }

    private static byte[] read(DataInputStream in, int length) throws IOException {
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return bytes;
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException ignored) {
            // Nothing was written that could be lost.
        }
    }

    @Override
    public void close() {
        idle.values().forEach(pool -> pool.forEach(RemotingClient::close));
    }
}
