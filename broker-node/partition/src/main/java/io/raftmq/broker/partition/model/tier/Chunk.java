package io.raftmq.broker.partition.model.tier;

import java.util.HexFormat;

/**
 * Consecutive Raft entries in one object of the tier's store.
 *
 * @param size of the object, in bytes
 * @param sha256 of the object, in lowercase hex
 */
public record Chunk(long firstIndex, long lastIndex, long lastTerm, long size, String sha256, Origin origin) {
    public static final int SHA256_BYTES = 32;

    /**
     * The cluster and topic that wrote the object, as its header names them. A restore or recovery does not change it.
     *
     * @param clusterHash of the cluster's id, in lowercase hex
     */
    public record Origin(String clusterHash, long topicUid) {
        public static final int HASH_BYTES = 16;

        public Origin {
            requireHex(clusterHash, HASH_BYTES);
        }

        public Origin(byte[] clusterHash, long topicUid) {
            this(HexFormat.of().formatHex(clusterHash), topicUid);
        }

        public byte[] clusterHashBytes() {
            return HexFormat.of().parseHex(clusterHash);
        }
    }

    public Chunk {
        if (firstIndex < 1 || lastIndex < firstIndex || lastIndex == Long.MAX_VALUE || lastTerm < 0 || size < 0) {
            throw new IllegalArgumentException("invalid chunk: entries " + firstIndex + " to " + lastIndex + ", term "
                    + lastTerm + ", size " + size);
        }
        requireHex(sha256, SHA256_BYTES);
    }

    public Chunk(long firstIndex, long lastIndex, long lastTerm, long size, byte[] sha256, Origin origin) {
        this(firstIndex, lastIndex, lastTerm, size, HexFormat.of().formatHex(sha256), origin);
    }

    public byte[] sha256Bytes() {
        return HexFormat.of().parseHex(sha256);
    }

    public EntryRange entries() {
        return new EntryRange(firstIndex, lastIndex);
    }

    public boolean contains(long index) {
        return index >= firstIndex && index <= lastIndex;
    }

    private static void requireHex(String hash, int bytes) {
        if (hash.length() != 2 * bytes
                || !hash.chars().allMatch(c -> HexFormat.isHexDigit(c) && !Character.isUpperCase(c))) {
            throw new IllegalArgumentException("expected " + 2 * bytes + " lowercase hex digits: " + hash);
        }
    }
}
