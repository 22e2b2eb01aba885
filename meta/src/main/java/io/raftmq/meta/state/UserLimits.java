package io.raftmq.meta.state;

import io.raftmq.meta.model.MetaException;

/** What a cluster accepts in a user, for tools that prepare users without one. */
public final class UserLimits {
    public static final int MAX_GRANTS = Bounds.MAX_GRANTS_PER_USER;
    public static final int MIN_SECRET_BYTES = 8;
    public static final int MAX_SECRET_BYTES = 256;

    private UserLimits() {}

    public static boolean isUserName(String name) {
        return passes(() -> Bounds.user(name));
    }

    /** Whether a grant of this text is valid, and means exactly one topic. */
    public static boolean isTopicName(String name) {
        return !name.endsWith("*") && passes(() -> Bounds.pattern("topic", name));
    }

    /** Whether a grant of this text is valid, and means exactly one group. */
    public static boolean isGroupName(String name) {
        return !name.endsWith("*") && passes(() -> Bounds.pattern("group", name));
    }

    private static boolean passes(Runnable check) {
        try {
            check.run();
            return true;
        } catch (MetaException refused) {
            return false;
        }
    }
}
