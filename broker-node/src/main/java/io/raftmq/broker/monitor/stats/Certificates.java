package io.raftmq.broker.monitor.stats;

import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.client.wire.tls.PemFile;
import io.raftmq.client.wire.tls.Rehearsal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/** When the certificates of a node's ports expire: the first expiry in each chain; empty without TLS. Reads files. Thread-safe. */
public final class Certificates {
    private final BrokerConfig.ClientTls client;
    private final BrokerConfig.RaftTls raft;
    private volatile OptionalLong raftExpiryMs;
    private volatile OptionalLong clientExpiryMs = OptionalLong.empty();

    Certificates(BrokerConfig config) {
        client = config.clientTls();
        raft = config.raftTls();
        raftExpiryMs = read(raft.mode(), raft.certificate());
    }

    /** The client port reloads its certificate, and keeps the previous one while the file is unreadable. */
    public OptionalLong clientExpiryMs() {
        OptionalLong current = read(client.mode(), client.certificate());
        if (current.isPresent()) {
            clientExpiryMs = current;
        }
        return clientExpiryMs;
    }

    /** The Raft port reloads its certificate only if that passes a handshake. */
    public OptionalLong raftExpiryMs() {
        OptionalLong current = read(raft.mode(), raft.certificate());
        if (current.isPresent()
                && !current.equals(raftExpiryMs)
                && Rehearsal.of(raft.certificate(), raft.key(), raft.authority(), null, true) == null) {
            raftExpiryMs = current;
        }
        return raftExpiryMs;
    }

    OptionalLong firstExpiryMs() {
        return LongStream.concat(clientExpiryMs().stream(), raftExpiryMs().stream())
                .min();
    }

    private static OptionalLong read(String mode, Path file) {
        if (mode.equals("off")) {
            return OptionalLong.empty();
        }
        try {
            return Arrays.stream(PemFile.chain(file))
                    .mapToLong(
                            certificate -> certificate.getNotAfter().toInstant().toEpochMilli())
                    .min();
        } catch (IOException unreadable) { // the port logs it
            return OptionalLong.empty();
        }
    }
}
