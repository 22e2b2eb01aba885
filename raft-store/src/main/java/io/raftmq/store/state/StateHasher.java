package io.raftmq.store.state;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Hashes a snapshot of a group's replicated state in steps, so that the caller can pace it. The input is the applied index
 * and term, then each key and value in key order, each preceded by its length. The generation and the replica's local
 * records are left out: they differ between healthy replicas. Nodes compare the result, so the input is a wire format.
 */
public final class StateHasher {
    private final RocksStateSnapshot snapshot;
    private final MessageDigest digest = sha256();
    private final ByteBuffer length = ByteBuffer.allocate(Integer.BYTES);
    private byte[] nextKey = new byte[0];
    private long bytes;
    private @Nullable StateHash result;

    /** The caller keeps the snapshot open until the hash is complete, and closes it. */
    public StateHasher(RocksStateSnapshot snapshot) {
        this.snapshot = snapshot;
        digest.update(ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(snapshot.appliedIndex())
                .putLong(snapshot.appliedTerm())
                .array());
    }

    /**
     * Hashes the next keys, until they add up to {@code stepBytes} or the state ends. Blocks on the disk.
     *
     * @return the hash, or null if another step is needed
     * @throws StateException if the snapshot was closed or cannot be read
     */
    public @Nullable StateHash step(int stepBytes) {
        if (result == null) {
            long until = bytes + stepBytes;
            snapshot.scanInBackground(nextKey, (key, value) -> {
                add(key);
                add(value);
                if (bytes < until) {
                    return true;
                }
                nextKey = Arrays.copyOf(key, key.length + 1);
                return false;
            });
            if (bytes < until) {
                ByteBuffer sum = ByteBuffer.wrap(digest.digest());
                result = new StateHash(sum.getLong(), sum.getLong());
            }
        }
        return result;
    }

    /** The bytes hashed so far. */
    public long bytes() {
        return bytes;
    }

    private void add(byte[] part) {
        digest.update(length.putInt(0, part.length).array());
        digest.update(part);
        bytes += Integer.BYTES + part.length;
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java runtime lacks SHA-256", e);
        }
    }
}
