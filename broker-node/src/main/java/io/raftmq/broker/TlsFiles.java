package io.raftmq.broker;

import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.config.BrokerConfig.ClientTls;
import io.raftmq.broker.config.BrokerConfig.RaftTls;
import io.raftmq.broker.config.Listener;
import io.raftmq.broker.config.Setting;
import io.raftmq.client.wire.tls.Rehearsal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tells before a start what another node or a client would find wrong with this node's certificates. */
final class TlsFiles {
    private static final String OFF = "off";

    private TlsFiles() {}

    /** A line for each port whose files will not do, naming its key; none if all is well, or TLS is off. */
    static List<String> problems(BrokerConfig config) {
        List<String> problems = new ArrayList<>();
        for (Listener listener : config.listeners()) {
            ClientTls client = listener.tls();
            if (!client.mode().equals(OFF)) {
                add(
                        problems,
                        listener.key(Setting.CLIENT_TLS),
                        Rehearsal.of(
                                client.certificate(),
                                client.key(),
                                client.trusted(),
                                listener.advertisedHost(),
                                client.clientCertificates()));
            }
        }
        RaftTls raft = config.raftTls();
        if (!raft.mode().equals(OFF)) {
            add(problems, "raft.tls", Rehearsal.of(raft.certificate(), raft.key(), raft.authority(), null, true));
        }
        return problems;
    }

    private static void add(List<String> problems, String key, @Nullable String problem) {
        if (problem != null) {
            problems.add(key + ": " + problem);
        }
    }
}
