package io.raftmq.client.ops.json;

import static io.raftmq.client.ops.json.JsonType.BOOL;
import static io.raftmq.client.ops.json.JsonType.INT;
import static io.raftmq.client.ops.json.JsonType.TEXT;

import io.raftmq.client.doctor.SiteStatus;
import io.raftmq.client.doctor.SiteStatus.Copy;
import io.raftmq.client.doctor.SiteStatus.Site;
import io.raftmq.client.doctor.SiteStatus.State;
import org.jspecify.annotations.Nullable;

/** Sites and standby copies. An unknown figure is null. */
public final class SiteJson {
    public record Switch(String site, boolean done) {}

    public static final Shape<Switch> SWITCH =
            new Shape<Switch>().with("site", TEXT, Switch::site).with("done", BOOL, Switch::done);

    public static final Shape<String> REMOVED = new Shape<String>().with("removed", TEXT, site -> site);

    private static final Shape<Site> SITE = new Shape<Site>("Site")
            .with("name", TEXT, Site::name)
            .with("role", TEXT, site -> site.active() ? "active" : "standby")
            .with("nodes", INT.list(), Site::nodes)
            .with("unreachable", INT.list(), Site::unreachable);

    private static final Shape<Copy> COPY = new Shape<Copy>()
            .with("node", INT.orNull(), Copy::node)
            .with("state", TEXT, copy -> copy.state().label())
            .with("lagMs", INT.orNull(), Copy::lagMs)
            .with("lagBytes", INT.orNull(), Copy::lagBytes)
            .with("currentAsOfMs", INT.orNull(), Copy::currentAsOfMs);

    private static final Shape<Copy> PARTITION = new Shape<Copy>("StandbyCopy")
            .with("topic", TEXT, Copy::topic)
            .with("partition", INT, Copy::partition)
            .including(COPY, copy -> copy);

    public static final Shape<SiteStatus> STATUS = new Shape<SiteStatus>("SiteStatus")
            .with("activeSite", TEXT.orNull(), status -> orNull(status.active()))
            .with("standbySite", TEXT.orNull(), status -> orNull(status.standby()))
            .with("switchingFrom", TEXT.orNull(), status -> orNull(status.switchingFrom()))
            .with("sites", SITE.list(), SiteStatus::sites)
            .with("lagMs", INT.orNull(), SiteStatus::lagMs)
            .with("lagBytes", INT.orNull(), SiteStatus::lagBytes)
            .with("copied", INT, status -> status.count(State.COMPLETE))
            .with("incomplete", INT, status -> status.count(State.INCOMPLETE))
            .with("unknown", INT, status -> status.count(State.UNKNOWN))
            .with("notCopied", INT, status -> status.count(State.OFF))
            .with("metadata", COPY.type(), SiteStatus::metadata)
            .with("partitions", PARTITION.list(), SiteStatus::partitions);

    private SiteJson() {}

    static @Nullable String orNull(String site) {
        return site.isEmpty() ? null : site;
    }
}
