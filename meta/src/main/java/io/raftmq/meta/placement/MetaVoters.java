package io.raftmq.meta.placement;

import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.store.Membership;
import io.raftmq.store.PeerAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Which nodes vote in the metadata group: five of five or more, three of three or four; the rest learn. Who votes stays,
 * unless it drains or leaves; a node that lost its directory votes again under its new address. Where those that stay are
 * no majority, the nodes that drain vote until they are empty, for then they are to be stopped. A dead voter is not
 * replaced, for it will be back. Nobody is left out, not even an initial node that has yet to register: it learns from this
 * group where to do so. All voters are in one site.
 */
public final class MetaVoters {
    private MetaVoters() {}

    /**
     * The membership wanted.
     *
     * @param now the membership committed
     */
    public static Membership wanted(MetadataImage image, Membership now) {
        List<Node> nodes = List.copyOf(image.nodes().values());
        boolean inStandbySite = staysInOldSite(image, now);
        // A dead newcomer would keep the others waiting.
        List<Node> able = nodes.stream()
                .filter(node -> image.sites().isStandby(node) == inStandbySite)
                .filter(node -> node.alive() || now.voters().contains(node.peer()))
                .toList();
        if (able.isEmpty()) {
            return now;
        }
        List<Node> staying = able.stream().filter(node -> voted(node, now)).toList();
        List<Node> voters = choose(able, staying, size(image, able, staying));
        Set<PeerAddress> voting = peers(voters);
        Set<PeerAddress> learning = peers(
                nodes.stream().filter(node -> !voting.contains(node.peer())).toList());
        return new Membership(voting, learning);
    }

    public static boolean hasStandbyVoter(MetadataImage image, Membership now) {
        return image.nodes().values().stream().anyMatch(node -> image.sites().isStandby(node) && voted(node, now));
    }

    /** The metadata group switches last, so that a switch to a site that fails meanwhile can still be reversed. */
    private static boolean staysInOldSite(MetadataImage image, Membership now) {
        return image.sites().switching()
                && hasStandbyVoter(image, now)
                && (!activeSiteCanVote(image) || SiteMoves.left(image) > 0);
    }

    /** Whether three nodes of the active site are alive, or all if it has fewer. */
    static boolean activeSiteCanVote(MetadataImage image) {
        List<Node> nodes = image.nodes().values().stream()
                .filter(node -> node.takesReplicas() && !image.sites().isStandby(node))
                .toList();
        return !nodes.isEmpty() && nodes.stream().filter(Node::alive).count() >= Math.min(3, nodes.size());
    }

    private static int size(MetadataImage image, List<Node> nodes, List<Node> staying) {
        int wanted =
                nodes.size() >= 5 ? 5 : nodes.size() >= 3 ? 3 : Math.max(1, Math.min(nodes.size(), staying.size()));
        List<Node> steady = nodes.stream().filter(node -> !node.draining()).toList();
        boolean alone = !steady.isEmpty()
                && steady.size() <= wanted / 2
                && steady.stream().allMatch(Node::alive)
                && nodes.stream().filter(Node::draining).allMatch(node -> isEmpty(image, node));
        return alone ? steady.size() : wanted;
    }

    private static boolean isEmpty(MetadataImage image, Node node) {
        return image.partitions().values().stream().noneMatch(partition -> partition.touches(node.id()));
    }

    private static List<Node> choose(List<Node> nodes, List<Node> staying, int size) {
        List<Node> chosen = new ArrayList<>();
        while (chosen.size() < size) {
            nodes.stream()
                    .filter(node -> !chosen.contains(node))
                    .min(Comparator.comparing(Node::draining)
                            .thenComparing(node -> !staying.contains(node))
                            .thenComparing(node -> !node.alive())
                            .thenComparingLong(node -> sameRack(node, chosen))
                            .thenComparingInt(Node::id))
                    .ifPresent(chosen::add);
        }
        return chosen;
    }

    /** Whether one of the node's directories, past or present, is a voter. */
    private static boolean voted(Node node, Membership now) {
        return node.directories().stream().anyMatch(d -> now.voters().contains(d.peer()));
    }

    private static long sameRack(Node node, List<Node> chosen) {
        return node.rack().isEmpty()
                ? 0
                : chosen.stream()
                        .filter(other -> other.rack().equals(node.rack()))
                        .count();
    }

    private static Set<PeerAddress> peers(List<Node> nodes) {
        return nodes.stream().map(Node::peer).collect(Collectors.toUnmodifiableSet());
    }
}
