package io.raftmq.client.objectstore;

import java.io.IOException;
import java.util.Arrays;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/** Objects by key. A key is a relative path with slashes. {@code toString} names the location. Thread-safe. */
public interface ObjectStore {
    /** Stores an object durably, whole or not at all. */
    void put(String key, byte[] content) throws IOException;

    /** Stores the first {@code length} bytes of a buffer, which the caller may reuse afterwards. */
    default void put(String key, byte[] buffer, int length) throws IOException {
        put(key, Arrays.copyOf(buffer, length));
    }

    /** Overwrites an object that exists. It creates no directory, so it fails on a file system that was just unmounted. */
    default void replace(String key, byte[] content) throws IOException {
        put(key, content);
    }

    /** Returns at most the first {@code limit} bytes of an object, or null if it does not exist. */
    default byte @Nullable [] get(String key, int limit) throws IOException {
        return get(key, 0, limit);
    }

    /** Returns at most {@code limit} bytes from an offset on: none beyond the object's end, and null if it does not exist. */
    byte @Nullable [] get(String key, long offset, int limit) throws IOException;

    /** The sizes of all objects below a prefix that ends with a slash, by key. */
    NavigableMap<String, Long> list(String prefix) throws IOException;

    /** Does nothing if the object does not exist. */
    void delete(String key) throws IOException;
}
