package io.raftmq.client.cli.backup;

import java.io.IOException;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/** Immutable objects by key. A key is a relative path with slashes. {@code toString} names the location. Thread-safe. */
public interface BackupStore {
    /** Stores an object durably, whole or not at all. */
    void put(String key, byte[] content) throws IOException;

    /** Returns at most the first {@code limit} bytes of an object, or null if it does not exist. */
    byte @Nullable [] get(String key, int limit) throws IOException;

    /** The sizes of all objects below a prefix that ends with a slash, by key. */
    NavigableMap<String, Long> list(String prefix) throws IOException;

    /** Does nothing if the object does not exist. */
    void delete(String key) throws IOException;
}
