package peers;

import com.sun.nio.file.ExtendedOpenOption;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * One replica of the bare pipe. A follower writes what comes to a file, syncs it and acknowledges; the leader also passes it on
 * to two followers first, and acknowledges what two of the three have. Whatever has arrived is synced at once: group commit.
 * The file is written round and round, past the page cache, so that nothing grows and nothing is copied: no log can be cheaper.
 * One that keeps its bytes goes on behind the file's end instead, as a log must.
 * usage: PipeServer FILE BATCH_BYTES keeps|overwrites [FOLLOWER_PORT...]; prints its port
 */
final class PipeServer {
    static final int ACK = 8;
    private static final int BATCHES_AT_ONCE = 64;
    /** What the disk takes at least. */
    private static final int BLOCK = 4096;
    private static final long FILE_BYTES = 256 << 20;

    private final SocketChannel up;
    private final boolean keeps;
    private final long[] stored = new long[3];
    private long acknowledged;

    private PipeServer(SocketChannel up, boolean keeps) {
        this.up = up;
        this.keeps = keeps;
    }

    public static void main(String[] args) throws Exception {
        int batch = Integer.parseInt(args[1]);
        try (ServerSocketChannel listening = ServerSocketChannel.open();
                FileChannel log = FileChannel.open(Path.of(args[0]), StandardOpenOption.CREATE, StandardOpenOption.WRITE,
                        ExtendedOpenOption.DIRECT)) {
            ByteBuffer buffer = ByteBuffer.allocateDirect(batch * BATCHES_AT_ONCE + 2 * BLOCK).alignedSlice(BLOCK);
            for (long end = 0; end < FILE_BYTES; ) end += log.write(buffer.clear(), end);
            log.force(false);
            listening.bind(new InetSocketAddress("127.0.0.1", 0));
            System.out.println(((InetSocketAddress) listening.getLocalAddress()).getPort());
            List<SocketChannel> followers = new ArrayList<>();
            for (int k = 3; k < args.length; k++) followers.add(connect(Integer.parseInt(args[k])));
            try (SocketChannel up = tune(listening.accept())) {
                new PipeServer(up, args[2].equals("keeps")).serve(log, buffer, batch, followers);
            }
        }
    }

    private void serve(FileChannel log, ByteBuffer buffer, int batch, List<SocketChannel> followers) throws Exception {
        List<Thread> listeners = new ArrayList<>();
        for (int f = 0; f < followers.size(); f++) listeners.add(listen(f + 1, followers.get(f)));
        long position = 0;
        while (fill(buffer.clear().limit(batch * BATCHES_AT_ONCE), batch)) {
            int batches = buffer.position() / batch;
            for (SocketChannel follower : followers) write(follower, buffer.duplicate().flip());
            buffer.limit((buffer.position() + BLOCK - 1) / BLOCK * BLOCK).position(0);
            if (!keeps && position + buffer.limit() > FILE_BYTES) position = 0;
            while (buffer.hasRemaining()) position += log.write(buffer, position);
            log.force(false);
            if (followers.isEmpty()) write(up, ByteBuffer.allocate(ACK * batches));
            else stored(0, batches);
        }
        for (SocketChannel follower : followers) follower.shutdownOutput();
        for (Thread listener : listeners) listener.join(2000);
    }

    /** Whole batches, as many as have arrived; false at the end. */
    private boolean fill(ByteBuffer buffer, int batch) throws IOException {
        do {
            if (up.read(buffer) < 0) return false;
        } while (buffer.position() == 0 || buffer.position() % batch != 0);
        return true;
    }

    private Thread listen(int who, SocketChannel follower) {
        Thread thread = new Thread(() -> {
            ByteBuffer acks = ByteBuffer.allocateDirect(ACK * 1024);
            try {
                while (follower.read(acks) >= 0) {
                    int rest = acks.position() % ACK, batches = acks.position() / ACK;
                    acks.clear().position(rest);
                    stored(who, batches);
                }
            } catch (IOException e) { /* it ended */ }
        });
        thread.start();
        return thread;
    }

    private synchronized void stored(int who, long batches) throws IOException {
        stored[who] += batches;
        long[] sorted = stored.clone();
        Arrays.sort(sorted);
        int more = (int) (sorted[1] - acknowledged);
        acknowledged = sorted[1];
        if (more > 0) write(up, ByteBuffer.allocate(ACK * more));
    }

    private static void write(SocketChannel to, ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) to.write(bytes);
    }

    static SocketChannel connect(int port) throws IOException {
        return tune(SocketChannel.open(new InetSocketAddress("127.0.0.1", port)));
    }

    private static SocketChannel tune(SocketChannel channel) throws IOException {
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        return channel;
    }
}
