package io.raftmq.rocketmq;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Blocks of ports below the ephemeral range. No node uses a block's base port, so a socket on it reserves the block against
 * clusters that start at the same time, in this JVM or another.
 */
final class BrokerPorts {
    private static final int FIRST = 12_000;
    private static final int BLOCKS = 40;
    private static final int BLOCK_SIZE = 200;
    private static final Map<Integer, ServerSocket> RESERVED = new HashMap<>();

    /** Blocks are used in turn, so that the clients of a closed cluster do not reach the next one. */
    private static int next;

    private BrokerPorts() {}

    /** Returns the base port of a free block. */
    static synchronized int reserve() {
        for (int i = 0; i < BLOCKS; i++) {
            int base = FIRST + BLOCK_SIZE * (next++ % BLOCKS);
            try {
                RESERVED.put(base, bind(base));
            } catch (IOException inUse) {
                continue;
            }
            if (IntStream.range(base + 1, base + BLOCK_SIZE).allMatch(BrokerPorts::isFree)) {
                return base;
            }
            release(base);
        }
        throw new AssertionError("none of the " + BLOCKS + " blocks of ports from " + FIRST + " is free");
    }

    static synchronized void release(int base) {
        try {
            RESERVED.remove(base).close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = bind(port)) {
            return socket.isBound();
        } catch (IOException inUse) {
            return false;
        }
    }

    private static ServerSocket bind(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    }
}
