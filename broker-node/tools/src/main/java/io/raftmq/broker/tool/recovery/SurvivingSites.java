package io.raftmq.broker.tool.recovery;

import io.raftmq.client.wire.proto.RecoveryNode;
import io.raftmq.client.wire.proto.RecoveryPlacement;
import io.raftmq.client.wire.proto.RecoverySurvey;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Decides in which site a recovered cluster continues. In a cluster without sites, all nodes are in the site with the empty name. Pure. */
final class SurvivingSites {
    private final RecoverySurvey metadata;
    private final Map<Integer, String> siteOf;
    private final Set<String> surviving;

    SurvivingSites(RecoverySurvey metadata, Set<Integer> survivors) {
        this.metadata = metadata;
        siteOf = metadata.getNodesList().stream().collect(Collectors.toMap(RecoveryNode::getId, RecoveryNode::getSite));
        surviving = survivors.stream().map(siteOf::get).filter(Objects::nonNull).collect(Collectors.toSet());
    }

    /** The only surviving site, if it was the standby or a switch was in progress; otherwise empty. */
    String promoted() {
        return surviving.size() == 1 && (metadata.getSwitching() || !surviving.contains(metadata.getActiveSite()))
                ? surviving.iterator().next()
                : "";
    }

    /** The nodes on which a group's voters belong. A switch that continues leaves each partition in the site of its targets. */
    Predicate<Integer> home(RecoveryPlacement placement) {
        String site = !promoted().isEmpty()
                ? promoted()
                : placement.getNodesList().stream()
                        .filter(node -> metadata.getSwitching() && siteOf.containsKey(node))
                        .map(siteOf::get)
                        .findFirst()
                        .orElse(metadata.getActiveSite());
        return node -> site.equals(siteOf.get(node));
    }
}
