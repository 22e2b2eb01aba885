package io.raftmq.client.cli;

import io.raftmq.client.wire.text.Terminal;
import java.nio.file.Path;

/**
 * What a command uses besides its streams and its client.
 *
 * @param profiles the directory of the saved profiles
 * @param probes whether the bootstrap addresses are probed to explain why a cluster does not respond
 */
record Surroundings(Terminal terminal, Path profiles, boolean probes) {
    static Surroundings of(Terminal terminal, boolean probes) {
        return new Surroundings(terminal, Profiles.defaultDirectory(), probes);
    }
}
