package io.raftmq.meta.state;

import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.SiteRequest;
import io.raftmq.client.wire.proto.SiteResponse;
import io.raftmq.meta.model.MetaException;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.model.Sites;
import io.raftmq.meta.placement.MetaVoters;
import io.raftmq.meta.placement.NodeReports;
import io.raftmq.meta.placement.SiteMoves;
import io.raftmq.meta.placement.Standbys;
import io.raftmq.meta.proto.MetaRecord;
import io.raftmq.meta.proto.NodeRemoved;
import io.raftmq.meta.record.SiteValues;
import java.util.ArrayList;
import java.util.List;

/** Decides the switch to the standby site, and its removal. */
final class SiteRules {
    private SiteRules() {}

    static Decision switchTo(SiteRequest request, MetadataImage image, LeaderMemory memory, long now) {
        String site = known(request, image);
        Sites sites = image.sites();
        if (site.equals(sites.active())) {
            return Decision.unchanged(progress(image));
        }
        List<MetaRecord> records = new ArrayList<>(List.of(SiteValues.changed(new Sites(site, sites.active(), true))));
        MetadataImage after = Changes.preview(image, records);
        String refusal = "cannot switch to site " + site;
        Bounds.check(
                standbyNodes(image).stream().anyMatch(node -> node.alive() && node.takesReplicas()),
                refusal + ": all of its nodes are down or draining");
        if (!sites.switching()) { // switching back is the way out of a switch that cannot finish
            SiteMoves.check(refusal, after, memory.reports().at(now));
        }
        records.addAll(MoveQueueRules.toActiveSite(after));
        SiteResponse answer = progress(after);
        return new Decision(records, committed -> answer);
    }

    static Decision remove(SiteRequest request, MetadataImage image, LeaderMemory memory, long now) {
        String site = known(request, image);
        String refusal = "site " + site + " cannot be removed";
        Bounds.check(site.equals(image.sites().standby()), refusal + ": it is the active site");
        checkNoSwitch(refusal, image);
        Bounds.check(
                SiteMoves.left(image) == 0
                        && !MetaVoters.hasStandbyVoter(image, image.cluster().metaGroup()),
                refusal + ": it still has voters, which must move to the active site first");
        List<MetaRecord> records = new ArrayList<>(List.of(withoutStandby(image)));
        SiteResponse.Builder answer = SiteResponse.newBuilder();
        for (Node node : standbyNodes(image)) {
            Bounds.check(
                    !node.alive() && !memory.nodes().fresh(node.id(), now),
                    refusal + ": node " + node.id()
                            + " is alive; stop it first, and wait until raftmq cluster describe shows it as dead");
            records.add(MetaRecord.newBuilder()
                    .setNodeRemoved(NodeRemoved.newBuilder().setId(node.id()))
                    .build());
            answer.addRemovedNodes(node.id());
        }
        image.partitions().values().stream()
                .filter(partition -> !partition.standbys().isEmpty())
                .forEach(partition -> records.add(SiteValues.targeted(partition.id(), List.of())));
        return new Decision(records, committed -> answer.build());
    }

    /** @param image includes the moves of this round, so that a partition's voters and standby copies change in one entry */
    static List<MetaRecord> due(MetadataImage image, NodeReports reports) {
        List<MetaRecord> records = new ArrayList<>(MoveQueueRules.toActiveSite(image));
        Standbys.changes(image, reports).forEach((id, standbys) -> records.add(SiteValues.targeted(id, standbys)));
        Sites sites = image.sites();
        if (standbyNodes(image).isEmpty()) {
            records.add(withoutStandby(image));
        } else if (sites.switching()
                && !MetaVoters.hasStandbyVoter(image, image.cluster().metaGroup())
                && SiteMoves.left(image) == 0) {
            records.add(SiteValues.changed(new Sites(sites.active(), sites.standby(), false)));
        }
        return records;
    }

    static void checkNoSwitch(String refusal, MetadataImage image) {
        Bounds.check(
                !image.sites().switching(),
                refusal + " during the switch to site " + image.sites().active() + ": wait until it has finished");
    }

    static void checkMayVote(int node, MetadataImage image) {
        if (image.isStandby(node)) {
            throw new MetaException(
                    ErrorCode.INVALID_PLACEMENT,
                    "node " + node + " is in the standby site: choose a node of site "
                            + image.sites().active());
        }
    }

    private static String known(SiteRequest request, MetadataImage image) {
        Sites sites = image.sites();
        String site = request.getSite();
        Bounds.check(!sites.active().isEmpty(), "the cluster has no sites: set node.site on its nodes");
        Bounds.check(
                site.equals(sites.active()) || (sites.hasStandby() && site.equals(sites.standby())),
                "no site " + Bounds.quoted(site) + ": the active site is " + sites.active()
                        + (sites.hasStandby()
                                ? ", and the standby site is " + sites.standby()
                                : ", and there is no standby site"));
        return site;
    }

    private static SiteResponse progress(MetadataImage image) {
        return SiteResponse.newBuilder()
                .setSwitching(image.sites().switching())
                .setPartitionsLeft(SiteMoves.left(image))
                .build();
    }

    private static MetaRecord withoutStandby(MetadataImage image) {
        return SiteValues.changed(new Sites(image.sites().active(), "", false));
    }

    private static List<Node> standbyNodes(MetadataImage image) {
        return image.nodes().values().stream().filter(image.sites()::isStandby).toList();
    }
}
