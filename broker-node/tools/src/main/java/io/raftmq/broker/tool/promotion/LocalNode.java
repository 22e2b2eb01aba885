package io.raftmq.broker.tool.promotion;

import io.raftmq.broker.access.Access;
import io.raftmq.broker.cluster.identity.DataDirectory;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.config.Setting;
import io.raftmq.broker.request.audit.AuditLog;
import io.raftmq.broker.tool.recovery.RecoveryFiles;
import io.raftmq.meta.model.Endpoint;
import io.raftmq.meta.model.Node;
import java.util.List;

/** The parts of this node that a pause leaves open. */
public record LocalNode(BrokerConfig config, DataDirectory directory, Access access, AuditLog audit) {
    int id() {
        return config.nodeId();
    }

    String site() {
        return config.startupValues().text(Setting.NODE_SITE);
    }

    Endpoint address() {
        return new Endpoint(
                config.advertisedHost(), config.defaultListener().client().advertisedOr(config.clientPort()));
    }

    RecoveryFiles files() {
        return new RecoveryFiles(config.dataDir());
    }

    /** An old image may lack the sites. The nodes' second check then gets the addresses from the plan. */
    boolean mustBeSilent(Node node, List<Integer> lost) {
        return node.registered() && !node.site().isEmpty() && !survives(node, lost);
    }

    boolean survives(Node node, List<Integer> lost) {
        return node.site().equals(site()) && !lost.contains(node.id());
    }
}
