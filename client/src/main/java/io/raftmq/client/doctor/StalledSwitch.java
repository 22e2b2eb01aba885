package io.raftmq.client.doctor;

import java.util.Optional;

/** The way out of a switch during which a site has failed. Pure. */
public final class StalledSwitch {
    private StalledSwitch() {}

    /** Empty while both sites have most of their nodes. */
    public static Optional<String> advice(SiteStatus.Site from, SiteStatus.Site to) {
        if (isDown(from)) {
            return Optional.of(describe(from)
                    + ", and partitions that vote there cannot move without them. Start them. If that site is lost, stop the rest of it, and run raftmq site promote "
                    + to.name());
        }
        return isDown(to)
                ? Optional.of(describe(to) + ". Start them, or go back with raftmq site switch " + from.name()
                        + ". If partitions have already moved and that site is lost, run raftmq site promote "
                        + from.name())
                : Optional.empty();
    }

    private static boolean isDown(SiteStatus.Site site) {
        return !site.nodes().isEmpty()
                && 2 * site.unreachable().size() >= site.nodes().size();
    }

    private static String describe(SiteStatus.Site site) {
        return "Nodes " + site.unreachable() + " of site " + site.name() + " are down or cut off";
    }
}
