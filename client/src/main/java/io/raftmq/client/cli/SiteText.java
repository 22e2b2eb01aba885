package io.raftmq.client.cli;

import io.raftmq.client.cli.support.Table;
import io.raftmq.client.doctor.SiteStatus;
import io.raftmq.client.doctor.SiteStatus.Copy;
import io.raftmq.client.doctor.SiteStatus.State;
import io.raftmq.client.wire.text.Counts;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The output of {@code site status}. */
final class SiteText {
    private static final int MAX_ROWS = 20;
    private static final String UNKNOWN = "unknown";

    private SiteText() {}

    static String of(SiteStatus status, boolean all) {
        if (status.sites().isEmpty()) {
            return "the cluster has no sites; see docs/operations/standby-site.md";
        }
        Table sites = new Table("SITE", "ROLE", "NODES", "UNREACHABLE");
        status.sites()
                .forEach(site -> sites.row(
                        site.name(),
                        site.active() ? "active" : "standby",
                        Descriptions.list(site.nodes()),
                        Descriptions.list(site.unreachable())));
        return sites + "\n\n"
                + (status.standby().isEmpty() ? "there is no standby site" : summary(status) + copies(status, all));
    }

    private static String summary(SiteStatus status) {
        Long bytes = status.lagBytes();
        long off = status.count(State.OFF);
        return (status.switchingFrom().isEmpty()
                        ? ""
                        : "switching from site " + status.switchingFrom() + " to site " + status.active() + "\n")
                + "standby lag: " + seconds(status.lagMs()) + (bytes == null ? "" : ", " + Counts.of(bytes, "byte"))
                + "\npartitions: " + status.count(State.COMPLETE) + " copied, " + status.count(State.INCOMPLETE)
                + " incomplete, "
                + status.count(State.UNKNOWN) + " unknown"
                + (off == 0 ? "" : ", " + off + " not copied (--standby-replicas 0)");
    }

    private static String copies(SiteStatus status, boolean all) {
        List<Copy> listed = Stream.concat(
                        status.worstFirst().stream()
                                .filter(copy ->
                                        all || Objects.requireNonNullElse(copy.lagMs(), Long.MAX_VALUE) >= 1_000),
                        status.partitions().stream().filter(copy -> copy.state() == State.OFF))
                .toList();
        if (listed.isEmpty()) {
            return "";
        }
        int shown = all ? listed.size() : Math.min(MAX_ROWS, listed.size());
        Table table = new Table("PARTITION", "COPY", "NODE", "LAG", "LAG BYTES", "CURRENT AS OF");
        boolean byLastEntry = false;
        for (Copy copy : listed.subList(0, shown)) {
            Long asOf = copy.currentAsOfMs();
            boolean off = copy.state() == State.OFF;
            byLastEntry |= asOf != null && copy.lagMs() == null;
            table.row(
                    copy.name(),
                    copy.state().label(),
                    Objects.toString(copy.node(), "-"),
                    off ? "-" : seconds(copy.lagMs()),
                    off ? "-" : Objects.toString(copy.lagBytes(), UNKNOWN),
                    asOf == null ? "-" : Instant.ofEpochMilli(asOf));
        }
        return "\n\n" + table
                + (shown < listed.size() ? "\nand " + (listed.size() - shown) + " more; --all lists them" : "")
                + (byLastEntry
                        ? "\n\nWhere the lag is unknown, the time is that of the copy's last entry. An idle partition may lack nothing."
                        : "");
    }

    private static String seconds(@Nullable Long millis) {
        return millis == null ? UNKNOWN : String.format(Locale.ROOT, "%.1f s", millis / 1_000.0);
    }
}
