package io.raftmq.client;

/** The compression that a producer applies to batches. A batch that would not shrink is sent uncompressed. */
public enum Compression {
    NONE,
    /** Fast compression, which reduces text to about half its size. */
    LZ4,
    /**
     * Slower compression with smaller output. With {@code raftmq-client}, the producer and all consumers of its messages
     * need the optional dependency {@code com.github.luben:zstd-jni}.
     */
    ZSTD
}
