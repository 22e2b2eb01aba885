package io.raftmq.client.admin;

import io.raftmq.client.Admin;
import io.raftmq.client.FailureCode;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.doctor.SiteStatus;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.MetadataResponse;
import io.raftmq.client.wire.proto.SiteRequest;
import java.util.List;
import java.util.function.Supplier;

/** The requests about sites, for the admin tools. Each blocks. Thread-safe. */
public final class SiteCalls {
    private final MetadataCalls calls;
    private final Supplier<ClusterSurvey> surveys;

    SiteCalls(MetadataCalls calls, Supplier<ClusterSurvey> surveys) {
        this.calls = calls;
        this.surveys = surveys;
    }

    public static SiteCalls of(Admin admin) {
        return ((ClusterAdmin) admin).sites;
    }

    /** Asks every node, so it needs no quorum. */
    public SiteStatus status() {
        long askedMs = System.currentTimeMillis(); // a node that is down delays the survey, but not the others' reports
        ClusterSurvey survey = surveys.get();
        survey.requirePermitted();
        if (survey.metadata().getNodesCount() == 0) {
            throw new RaftMqException(
                    FailureCode.NOT_READY, true, false, "the node that responded has no metadata yet; ask another one");
        }
        return SiteStatus.of(survey.metadata(), survey.facts(), askedMs);
    }

    /** The current roles of the sites. Naming a topic that cannot exist makes the node catch up first. */
    public MetadataResponse roles() {
        return calls.metadata(List.of("?"));
    }

    /** Begins a switch, unless the site is active or about to be. Returns whether nothing is left to do. */
    public boolean switchTo(String site) {
        return !calls.call(
                        ApiKey.SWITCH_SITE,
                        SiteRequest.newBuilder().setSite(site).build())
                .getSwitching();
    }

    public void remove(String site) {
        calls.call(ApiKey.REMOVE_SITE, SiteRequest.newBuilder().setSite(site).build());
    }
}
