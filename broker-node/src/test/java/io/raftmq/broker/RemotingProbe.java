package io.raftmq.broker;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.CommandCodec;
import io.raftmq.broker.gateway.remoting.codec.RequestSigner;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A connection to a RocketMQ port on loopback, which sends whatever it is given. */
final class RemotingProbe implements AutoCloseable {
    /** The requests that the node has sent; each that needs a response got one. */
    final List<Command> pushed = new ArrayList<>();

    private final Socket socket;
    private final DataInputStream in;
    private final String user;
    private int opaque;

    /** @param user signs all requests with {@link #secretOf} it; null for none */
    RemotingProbe(String address, String user) throws IOException {
        this("127.0.0.1", address, user);
    }

    /** For a node on another loopback address. */
    RemotingProbe(String host, String address, String user) throws IOException {
        this.socket = new Socket(host, Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)));
        this.user = user;
        socket.setSoTimeout(60_000);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(socket.getInputStream());
    }

    static String secretOf(String user) {
        return "secret-of-" + user;
    }

    static Command signed(Command request, String user, String secret) {
        Map<String, String> fields = new HashMap<>(request.fields());
        fields.put(RequestSigner.ACCESS_KEY, user);
        fields.put(RequestSigner.SIGNATURE, new RequestSigner(secret.getBytes(UTF_8)).sign(request.withFields(fields)));
        return request.withFields(fields);
    }

    Command ask(Command request) throws IOException {
        return askAll(List.of(request)).get(0);
    }

    /** Sends all requests before it reads; the responses are in the order of the requests. */
    List<Command> askAll(List<Command> requests) throws IOException {
        int first = opaque;
        ByteArrayOutputStream frames = new ByteArrayOutputStream();
        requests.forEach(request -> frames.writeBytes(frame(request)));
        write(frames.toByteArray());
        Command[] responses = new Command[requests.size()];
        for (int i = 0; i < responses.length; i++) {
            Command response = response();
            responses[response.opaque() - first] = response;
        }
        return List.of(responses);
    }

    /** Sends a request as it is, without this probe's signature. */
    Command askVerbatim(Command request) throws IOException {
        write(CommandCodec.encode(request));
        return response();
    }

    byte[] frame(Command request) {
        return CommandCodec.encode(
                (user == null ? request : signed(request, user, secretOf(user))).numbered(opaque++, false));
    }

    void write(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    Command response() throws IOException {
        while (true) {
            int length = in.readInt();
            byte[] frame = ByteBuffer.allocate(4 + length).putInt(length).array();
            in.readFully(frame, 4, length);
            Command command = CommandCodec.decode(frame);
            if (command.isResponse()) {
                return command;
            }
            pushed.add(command);
            if (!command.isOneWay()) {
                write(CommandCodec.encode(command.success().withBody("{\"truncated".getBytes(UTF_8))));
            }
        }
    }

    /** Discards what arrives until the node closes the connection; throws if that takes a minute. */
    void awaitClose() throws IOException {
        try {
            in.transferTo(java.io.OutputStream.nullOutputStream());
        } catch (java.net.SocketException reset) {
            // The gateway resets the connections that it closes.
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
