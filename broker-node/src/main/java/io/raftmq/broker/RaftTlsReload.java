package io.raftmq.broker;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.raftmq.broker.config.BrokerConfig.RaftTls;
import io.raftmq.client.wire.tls.Rehearsal;
import io.raftmq.store.threads.Periodic;
import io.raftmq.store.transport.net.NodeTls;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives new Raft connections the renewed certificate, key and CAs, once these pass a handshake. Reads files. Not thread-safe. */
final class RaftTlsReload implements Runnable {
    static final int PERIOD_SECONDS = 5;

    private static final Logger LOG = LoggerFactory.getLogger(RaftTlsReload.class);

    private final RaftTls files;
    private final NodeTls inUse;

    /** Empty at first, because the files may have changed since the node read them. */
    private List<ByteBuffer> loaded = List.of();

    private @Nullable String lastProblem;

    private RaftTlsReload(RaftTls files, NodeTls inUse) {
        this.files = files;
        this.inUse = inUse;
    }

    static void start(RaftTls files, NodeTls inUse, ClosingOrder closing) {
        if (!files.mode().equals("off")) {
            ScheduledExecutorService thread = closing.add(
                    Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("raft-tls", true)),
                    ScheduledExecutorService::shutdown);
            Periodic.start(thread, new RaftTlsReload(files, inUse), PERIOD_SECONDS, PERIOD_SECONDS, TimeUnit.SECONDS);
        }
    }

    @Override
    public void run() {
        try {
            reloadIfChanged();
            lastProblem = null;
        } catch (IOException e) {
            if (!Objects.equals(lastProblem, e.getMessage())) {
                LOG.warn("TLS between nodes: keeping the current certificate: {}", e.toString());
            }
            lastProblem = e.getMessage();
        }
    }

    private void reloadIfChanged() throws IOException {
        List<ByteBuffer> contents = read();
        if (contents.equals(loaded)) {
            return;
        }
        String problem = Rehearsal.of(files.certificate(), files.key(), files.authority(), null, true);
        if (problem != null) {
            throw new IOException(problem);
        }
        NodeTls renewed = Startup.tls(files);
        if (contents.equals(read())) {
            inUse.renew(renewed);
            loaded = contents;
            LOG.info("TLS between nodes: loaded {}", files.certificate());
        }
    }

    private List<ByteBuffer> read() throws IOException {
        List<ByteBuffer> contents = new ArrayList<>();
        for (Path file : List.of(files.certificate(), files.key(), files.authority())) {
            contents.add(ByteBuffer.wrap(Files.readAllBytes(file)));
        }
        return contents;
    }
}
