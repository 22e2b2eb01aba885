package io.raftmq.client.objectstore;

import java.io.IOException;

/** Supplies access keys. It is asked before each request, so they can be rotated. */
public interface KeySource {
    AccessKeys read() throws IOException;

    /** Reads past any cache, because the store has refused the keys. */
    default AccessKeys refresh() throws IOException {
        return read();
    }
}
