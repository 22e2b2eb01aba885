package io.raftmq.meta.model;

/**
 * The roles of a cluster's sites. A switch swaps the two names when it begins.
 *
 * @param active the site in which voters are placed; empty if no node has a site
 * @param standby the site whose nodes are learners; empty if there is none
 * @param switching whether voters are still moving from the standby site to the active one
 */
public record Sites(String active, String standby, boolean switching) {
    public static final Sites NONE = new Sites("", "", false);

    public static final String NAME_RULE =
            "must have at most 64 letters, digits, '_', '.' or '-', and begin with a letter or digit";

    /** The empty name, which means no site, is valid too. */
    public static boolean isValidName(String name) {
        return name.matches("([a-zA-Z0-9][a-zA-Z0-9_.-]{0,63})?");
    }

    public boolean hasStandby() {
        return !standby.isEmpty();
    }

    /** The site that a switch in progress is leaving; empty if there is no switch. */
    public String switchingFrom() {
        return switching ? standby : "";
    }

    /** Whether the node is in the standby site. During a switch it may still vote and lead. */
    public boolean isStandby(Node node) {
        return hasStandby() && standby.equals(node.site());
    }

    /** Whether the node may vote, lead and be advertised to clients. During a switch all nodes may. */
    public boolean servesClients(Node node) {
        return switching || !isStandby(node);
    }
}
