package io.raftmq.broker.request.common;

import io.raftmq.broker.access.Principal;
import io.raftmq.broker.access.Rights;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.partition.model.held.HeldAccess;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.record.FeatureLevel;

/** The caller's identity, for the permissions that depend on stored data and so cannot be checked from a request's header. */
public final class Callers {
    private Callers() {}

    /** The owner to record with the held messages that the call sends. */
    public static String owner(Call call, MetadataImage image) {
        Principal sender = call.caller().session().principal();
        return sender == null || image.featureLevel() < FeatureLevel.OWNERS ? HeldAccess.NO_OWNER : sender.name();
    }

    /** What the call may see and decide. */
    public static HeldAccess access(Call call, MetadataImage image) {
        Principal caller = call.caller().session().principal();
        if (caller == null) {
            return HeldAccess.ALL;
        }
        Rights rights = caller.in(image);
        if (rights == null) {
            throw new InvalidRequestException(
                    ErrorCode.UNAUTHENTICATED, "user " + caller.name() + " was deleted or has a new password");
        }
        return rights.isAdministrator() ? HeldAccess.ALL : new HeldAccess(rights.user(), rights::mayBe);
    }

    public static boolean isAdministrator(Call call, MetadataImage image) {
        return access(call, image).equals(HeldAccess.ALL);
    }

    /** Whether the call may act as that group. */
    public static boolean mayBe(Call call, MetadataImage image, String group) {
        Principal caller = call.caller().session().principal();
        Rights rights = caller == null ? null : caller.in(image);
        return caller == null || (rights != null && (rights.isAdministrator() || rights.mayBe(group)));
    }

    /** What the call may list: an observer sees everything. */
    public static HeldAccess listing(Call call, MetadataImage image) {
        Principal caller = call.caller().session().principal();
        Rights rights = caller == null ? null : caller.in(image);
        return rights != null && rights.isObserver() ? HeldAccess.ALL : access(call, image);
    }
}
