package io.raftmq.client.wire.tls;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** A handshake of a node with itself, within memory: what its files are worth, before another node or a client finds out. */
public final class Rehearsal {
    private static final int MOST_STEPS = 1_000;
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final ByteBuffer plain = ByteBuffer.allocate(64 << 10);

    private Rehearsal() {}

    /**
     * Answers what is wrong, or null.
     *
     * @param authority whose signature the certificate must have; null: any that Java trusts
     * @param host the name that must be in the certificate; null: names do not count
     * @param both whether who calls must show the same certificate
     */
    public static @Nullable String of(
            Path certificate, Path key, @Nullable Path authority, @Nullable String host, boolean both) {
        try {
            RenewedIdentity identity = new RenewedIdentity(certificate, key);
            TlsSide listening = TlsSide.listening(identity, both ? authority : null);
            TlsSide calling =
                    host == null ? TlsSide.calling(identity, authority, null) : TlsSide.calling(identity, authority);
            new Rehearsal().run(calling.engine(host == null ? "node" : host), listening.engine("caller"));
            return null;
        } catch (SSLException e) {
            return certificate + ": a node " + Objects.requireNonNullElse(TlsTrouble.of(e), e.getMessage());
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private void run(SSLEngine calling, SSLEngine listening) throws SSLException {
        ByteBuffer there = ByteBuffer.allocate(64 << 10);
        ByteBuffer back = ByteBuffer.allocate(64 << 10);
        calling.beginHandshake();
        listening.beginHandshake();
        for (int step = 0; isBusy(calling) || isBusy(listening); step++) {
            if (step > MOST_STEPS) {
                throw new SSLException("the handshake does not complete");
            }
            step(calling, back, there);
            step(listening, there, back);
        }
    }

    private static boolean isBusy(SSLEngine engine) {
        HandshakeStatus status = engine.getHandshakeStatus();
        return status != HandshakeStatus.NOT_HANDSHAKING && status != HandshakeStatus.FINISHED;
    }

    private void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
        switch (engine.getHandshakeStatus()) {
            case NEED_TASK -> engine.getDelegatedTask().run();
            case NEED_WRAP -> engine.wrap(NOTHING, out);
            default -> {
                in.flip();
                if (in.hasRemaining()) {
                    engine.unwrap(in, plain.clear());
                }
                in.compact();
            }
        }
    }
}
