package io.raftmq.client.ops;

import io.raftmq.client.Admin;
import io.raftmq.client.FailureCode;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.User;
import org.jspecify.annotations.Nullable;

/** Operations on users. */
public final class UserOps {
    private UserOps() {}

    public static User existing(Admin admin, String name) {
        return admin.listUsers().stream()
                .filter(user -> user.name().equals(name))
                .findFirst()
                .orElseThrow(
                        () -> new RaftMqException(FailureCode.UNKNOWN_USER, false, false, "there is no user " + name));
    }

    public static User create(Admin admin, User user, char[] password, char @Nullable [] secret) {
        return secret == null ? admin.createUser(user, password) : admin.createUser(user, password, secret);
    }
}
