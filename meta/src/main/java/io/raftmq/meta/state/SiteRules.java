package io.raftmq.meta.state;

import io.raftmq.client.wire.proto.SiteRequest;
import io.raftmq.meta.model.MetadataImage;

/** Decides the switch to the standby site, and its removal. */
final class SiteRules {
    private SiteRules() {}

    static Decision switchTo(SiteRequest request, MetadataImage image, LeaderMemory memory, long now) {
        throw Bounds.invalid("the cluster has no standby site");
    }

    static Decision remove(SiteRequest request, MetadataImage image, LeaderMemory memory, long now) {
        throw Bounds.invalid("the cluster has no standby site");
    }
}
