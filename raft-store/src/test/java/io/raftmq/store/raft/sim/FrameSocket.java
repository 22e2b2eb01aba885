package io.raftmq.store.raft.sim;

import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.raftmq.store.transport.frame.Frame;
import io.raftmq.store.transport.frame.FrameCodec;
import io.raftmq.store.transport.frame.FrameHeader;
import io.raftmq.store.transport.frame.FrameKind;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.util.Arrays;

/** A socket that is read and written in whole frames. */
final class FrameSocket {
    private static final int MAX_BODY = 16 << 20;
    private static final UnpooledByteBufAllocator HEAP = new UnpooledByteBufAllocator(false);

    private final Socket socket;
    private final DataInputStream in;
    private final OutputStream out;

    FrameSocket(Socket socket) throws IOException {
        socket.setTcpNoDelay(true);
        this.socket = socket;
        this.in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 16 << 10));
        this.out = socket.getOutputStream();
    }

    static Frame frame(byte[] bytes) {
        ByteBuf buffer = Unpooled.wrappedBuffer(bytes);
        return new Frame(FrameHeader.read(buffer, MAX_BODY), buffer.slice());
    }

    static byte[] encode(FrameKind kind, long correlation, Message message) {
        ByteBuf frame = FrameCodec.encode(HEAP, kind, correlation, message, MAX_BODY);
        byte[] bytes = new byte[frame.readableBytes()];
        frame.readBytes(bytes).release();
        return bytes;
    }

    static void closeQuietly(Closeable socket) {
        try {
            socket.close();
        } catch (IOException broken) {
            // It is closed all the same.
        }
    }

    byte[] read() throws IOException {
        byte[] header = new byte[FrameHeader.LENGTH];
        in.readFully(header);
        int body = FrameHeader.read(Unpooled.wrappedBuffer(header), MAX_BODY).bodyLength();
        byte[] frame = Arrays.copyOf(header, header.length + body);
        in.readFully(frame, header.length, body);
        return frame;
    }

    synchronized void write(byte[] frame) throws IOException {
        out.write(frame);
    }

    void close() {
        closeQuietly(socket);
    }
}
