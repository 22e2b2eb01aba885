package io.raftmq.broker.cluster.identity;

import io.raftmq.store.PeerAddress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The peer address of a node that has moved, in the data directory. It repeats what the metadata says, for a start at which the
 * metadata has yet to be replayed. A node that never moved has no such file.
 */
public final class RaftNameFile {
    private static final String FILE = "raft-name";
    private static final int MAX_BYTES = 512;

    private RaftNameFile() {}

    /** Empty if the file is missing or malformed. */
    public static Optional<PeerAddress> read(Path directory) throws IdentityException {
        Path file = directory.resolve(FILE);
        try {
            return Files.exists(file) && Files.size(file) <= MAX_BYTES
                    ? Optional.of(
                            PeerAddress.parse(new String(Files.readAllBytes(file), StandardCharsets.UTF_8).strip()))
                    : Optional.empty();
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        } catch (IOException e) {
            throw new IdentityException(file + " cannot be read: " + e, e);
        }
    }

    /** Replaces the file atomically, with fsync. */
    public static void write(Path directory, PeerAddress name) throws IdentityException {
        Path file = directory.resolve(FILE);
        try {
            DataDirectory.writeSynced(file, name + "\n");
        } catch (IOException e) {
            throw new IdentityException(file + " cannot be written: " + e, e);
        }
    }
}
