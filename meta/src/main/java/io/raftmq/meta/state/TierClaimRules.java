package io.raftmq.meta.state;

import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.StampTierRequest;
import io.raftmq.client.wire.proto.StampTierResponse;
import io.raftmq.meta.model.MetaException;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.TierClaim;
import io.raftmq.meta.model.TierStamp;
import io.raftmq.meta.proto.MetaRecord;
import io.raftmq.meta.record.ClusterValues;
import io.raftmq.meta.record.FeatureLevel;
import java.util.ArrayList;
import java.util.List;

/** Decides the stamps for the marker of the tier's store. */
public final class TierClaimRules {
    private static final int MAX_WRITERS = 32;

    private TierClaimRules() {}

    static Decision stamp(StampTierRequest request, MetadataImage image) {
        if (image.featureLevel() < FeatureLevel.STORE_OWNER) {
            throw new MetaException(
                    ErrorCode.FEATURE_LEVEL, "stamping the store needs feature level " + FeatureLevel.STORE_OWNER);
        }
        TierClaim next = next(image.cluster().tierClaim(), image.clusterId(), request);
        return Decision.one(
                MetaRecord.newBuilder().setTierClaimed(ClusterValues.of(next)),
                StampTierResponse.newBuilder()
                        .setCounter(next.latest().counter())
                        .build());
    }

    /** The claim after a request. */
    public static TierClaim next(TierClaim claim, String clusterId, StampTierRequest request) {
        TierStamp found = new TierStamp(request.getFoundWriter(), request.getFoundCounter());
        long confirmed = claim.confirmedUnder(clusterId);
        return switch (request.getStep()) {
            case STAMP_ISSUE ->
                new TierClaim(clusterId, issue(claim, request.getWriter(), found), confirmed, claim.inherited());
            case STAMP_CONFIRM ->
                new TierClaim(clusterId, claim.issued(), Math.max(confirmed, found.counter()), claim.inherited());
            case STAMP_INHERIT ->
                claim.clusterId().equals(clusterId) ? claim : new TierClaim(clusterId, claim.issued(), 0, found);
            case UNRECOGNIZED -> throw new MetaException(ErrorCode.INVALID_ARGUMENT, "unknown step");
        };
    }

    private static List<TierStamp> issue(TierClaim claim, long writer, TierStamp found) {
        List<TierStamp> issued = new ArrayList<>(claim.issued());
        issued.removeIf(stamp -> stamp.writer() == writer);
        issued.add(new TierStamp(writer, Math.max(claim.latest().counter(), found.counter()) + 1));
        if (issued.size() > MAX_WRITERS) {
            // While writes fail, the store keeps a stamp of the oldest writer.
            issued.remove(issued.get(0).writer() == found.writer() ? 1 : 0);
        }
        return List.copyOf(issued);
    }
}
