package io.raftmq.broker.access;

import io.raftmq.client.wire.scram.ServerSide;
import io.raftmq.meta.model.MetadataImage;
import org.jspecify.annotations.Nullable;

/**
 * Who is at the other end of one connection. Owned by the connection's event loop; only {@link #principal} may be asked by others.
 *
 * <pre>
 *   nobody --challenge--> proving --proof--> somebody ; proving --no proof--> refused
 * </pre>
 */
public final class Session {
    private boolean began;
    private boolean fenced;
    private @Nullable ServerSide login;
    private volatile @Nullable Principal principal;

    /** The metadata that {@link #rights} was computed from. */
    private @Nullable MetadataImage seen;

    private @Nullable Rights rights;
    private long sendsTo;
    private long receivesFrom;
    private volatile Access.@Nullable Mode listenerMode;

    /** Applies the access mode of the client's listener instead of the node's. */
    public void useMode(Access.Mode mode) {
        listenerMode = mode;
    }

    Access.@Nullable Mode listenerMode() {
        return listenerMode;
    }

    /** The caller is a node from which a recovery has separated this one. */
    public void fence() {
        fenced = true;
    }

    public boolean isFenced() {
        return fenced;
    }

    /** Whether nobody has tried to log in yet: it is done once. */
    public boolean isFresh() {
        return !began;
    }

    /** A login that waits for its proof, or null. */
    public @Nullable ServerSide login() {
        return login;
    }

    /** The challenge leaves. */
    public void proving(ServerSide challenged) {
        began = true;
        login = challenged;
    }

    /** The login ended: with somebody, or with null. */
    public void ended(@Nullable Principal who) {
        began = true;
        login = null;
        seen = null;
        principal = who;
    }

    /** Who logged in, or null. */
    public @Nullable Principal principal() {
        return principal;
    }

    /** What whoever logged in may do now; null if nobody did, or if he is not known any more. */
    @SuppressWarnings("ReferenceEquality") // an image is immutable, and too large to compare
    public @Nullable Rights rights(MetadataImage image) {
        if (seen != image) {
            Principal who = principal;
            seen = image;
            rights = who == null ? null : who.in(image);
            sendsTo = 0;
            receivesFrom = 0;
        }
        return rights;
    }

    /** Whether it was found out already, for the same rights, that this topic may be sent to. The last one is remembered. */
    public boolean isKnownToSendTo(long topicUid) {
        return sendsTo == topicUid && topicUid > 0;
    }

    /** Whether it was found out already, for the same rights, that this topic may be received from. */
    public boolean isKnownToReceiveFrom(long topicUid) {
        return receivesFrom == topicUid && topicUid > 0;
    }

    public void sendsTo(long topicUid) {
        sendsTo = topicUid;
    }

    public void receivesFrom(long topicUid) {
        receivesFrom = topicUid;
    }
}
