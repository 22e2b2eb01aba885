package io.raftmq.meta.record;

import io.raftmq.meta.model.Replica;
import io.raftmq.meta.model.Sites;
import io.raftmq.meta.proto.MetaRecord;
import io.raftmq.meta.proto.SitesValue;
import io.raftmq.meta.proto.StandbysTargeted;
import io.raftmq.store.GroupId;
import java.util.List;

/** Sites and standby copies, as records and values of the state. */
public final class SiteValues {
    private SiteValues() {}

    public static SitesValue of(Sites sites) {
        return SitesValue.newBuilder()
                .setActive(sites.active())
                .setStandby(sites.standby())
                .setSwitching(sites.switching())
                .build();
    }

    public static Sites from(SitesValue value) {
        return new Sites(value.getActive(), value.getStandby(), value.getSwitching());
    }

    public static MetaRecord changed(Sites sites) {
        return MetaRecord.newBuilder().setSitesChanged(of(sites)).build();
    }

    public static MetaRecord targeted(GroupId id, List<Replica> standbys) {
        return MetaRecord.newBuilder()
                .setStandbysTargeted(StandbysTargeted.newBuilder()
                        .setUid(id.topicUid())
                        .setPartition(id.partition())
                        .addAllStandbys(NodeValues.ofAll(standbys)))
                .build();
    }
}
