package io.raftmq.meta.state;

import io.raftmq.client.wire.ErrorCode;
import io.raftmq.meta.model.MetaException;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.model.Sites;
import io.raftmq.meta.proto.FeatureLevelRaised;
import io.raftmq.meta.proto.MetaRecord;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.meta.record.SiteValues;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Decides whether a node may have the site that it declares, and what that makes of the cluster's sites. */
final class SiteAdmission {
    private static final int RETRY_MS = 200;

    private SiteAdmission() {}

    /** @param records must precede the node's own record */
    record Admitted(Node node, List<MetaRecord> records) {}

    /** @param supported the highest feature level of this binary */
    static Admitted register(Node node, String site, MetadataImage image, HeardReports reports, int supported) {
        checkName(site);
        Sites sites = image.sites();
        Optional<Node> known = image.node(node.id()).filter(Node::registered);
        String recorded = known.map(Node::site).orElse("");
        if (!recorded.isEmpty()) {
            Bounds.check(
                    site.equals(recorded),
                    "node " + node.id() + " belongs to site " + recorded + ": set node.site=" + recorded
                            + ". To change its site, remove the node and empty its data directory");
        } else if (site.isEmpty()) {
            Bounds.check(!sites.hasStandby(), "node " + node.id() + " has no site: set node.site to " + both(sites));
        } else if (known.isPresent()) {
            checkSameSite(node, site, image, reports);
            return name(node, site, image);
        } else if (sites.active().isEmpty()) {
            return found(node.withSite(site), image, supported);
        } else if (!site.equals(sites.active()) && !site.equals(sites.standby())) {
            return addStandbySite(node.withSite(site), image);
        }
        return new Admitted(node.withSite(site), List.of());
    }

    /** Records the site of a registered node that has none, once the feature level allows it. It can only be the active site. */
    static Admitted name(Node node, String site, MetadataImage image) {
        String active = image.sites().active();
        if (site.isEmpty()
                || !node.site().isEmpty()
                || image.featureLevel() < FeatureLevel.SITES
                || !(active.isEmpty() || active.equals(site))) {
            return new Admitted(node, List.of());
        }
        checkName(site);
        return new Admitted(
                node.withSite(site),
                active.isEmpty() ? List.of(SiteValues.changed(new Sites(site, "", false))) : List.of());
    }

    private static void checkSameSite(Node node, String site, MetadataImage image, HeardReports reports) {
        String active = image.sites().active();
        String expected = !active.isEmpty()
                ? active
                : image.nodes().keySet().stream()
                        .filter(id -> id != node.id())
                        .map(reports::declaredSite)
                        .filter(name -> !name.isEmpty())
                        .findFirst()
                        .orElse(site);
        Bounds.check(
                site.equals(expected),
                "node " + node.id() + " has node.site=" + site + ", but the cluster's existing nodes are in site "
                        + expected
                        + ": correct the setting. To move it to a second site, drain and remove it, and empty its data directory");
    }

    /** Raises the feature level without waiting for the other founders, so that none of them is ever registered without its site. */
    private static Admitted found(Node node, MetadataImage image, int supported) {
        Node first = image.nodes().values().stream()
                .min(Comparator.comparingInt(Node::id))
                .orElseThrow();
        if (first.registered()) {
            throw unnamed(node, first);
        }
        if (first.id() != node.id()) {
            throw MetaException.later(
                    ErrorCode.NOT_READY,
                    "node " + first.id() + " must register first, because its site becomes the active one",
                    RETRY_MS);
        }
        List<MetaRecord> records = new ArrayList<>();
        if (image.featureLevel() < FeatureLevel.SITES) {
            if (supported < FeatureLevel.SITES
                    || image.nodes().with(node.id(), node).values().stream()
                            .anyMatch(each -> each.registered() && each.maxFeatureLevel() < FeatureLevel.SITES)) {
                throw new MetaException(
                        ErrorCode.FEATURE_LEVEL,
                        "node.site needs feature level " + FeatureLevel.SITES + " on all initial nodes");
            }
            records.add(MetaRecord.newBuilder()
                    .setFeatureLevelRaised(FeatureLevelRaised.newBuilder().setLevel(FeatureLevel.SITES))
                    .build());
        }
        records.add(SiteValues.changed(new Sites(node.site(), "", false)));
        return new Admitted(node, records);
    }

    private static Admitted addStandbySite(Node node, MetadataImage image) {
        Sites sites = image.sites();
        Bounds.check(
                !sites.hasStandby(),
                "node " + node.id() + " has node.site=" + node.site()
                        + ", but a cluster has at most two sites: set it to " + both(sites));
        for (Node other : image.nodes().values()) {
            if (other.registered() && other.site().isEmpty()) {
                throw unnamed(node, other);
            }
        }
        return new Admitted(node, List.of(SiteValues.changed(new Sites(sites.active(), node.site(), false))));
    }

    private static MetaException unnamed(Node joining, Node other) {
        return Bounds.invalid("node " + joining.id() + " cannot join site " + joining.site() + " while node "
                + other.id() + " has no site: first restart the existing nodes with node.site, at feature level "
                + FeatureLevel.SITES + " or higher");
    }

    private static void checkName(String site) {
        Bounds.check(Sites.isValidName(site), "node.site " + Sites.NAME_RULE + ": " + Bounds.quoted(site));
    }

    private static String both(Sites sites) {
        return sites.active() + " or " + sites.standby();
    }
}
