package io.raftmq.client.cli;

import io.raftmq.client.Credentials;
import io.raftmq.client.wire.scram.ClusterKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Who gives the command, as its options say; else as the environment does. The cluster's key may do everything, so it is never
 * taken where somebody named a user.
 */
record Caller(
        @Nullable String user,
        @Nullable Path passwordFile,
        @Nullable Path keyFile) {
    /**
     * What the cluster is told.
     *
     * @param environment a variable's value by its name, null if there is none
     * @return null: nobody in particular
     * @throws IllegalArgumentException if two are named, or the password is missing
     */
    @Nullable
    Credentials credentials(UnaryOperator<@Nullable String> environment) throws IOException {
        String named = orNull(user);
        if (named != null || keyFile != null) {
            return of(named, keyFile, "--user and --key-file");
        }
        String key = orNull(environment.apply("RAFTMQ_KEY_FILE"));
        return of(
                orNull(environment.apply("RAFTMQ_USER")),
                key != null ? Path.of(key) : null,
                "RAFTMQ_USER and RAFTMQ_KEY_FILE");
    }

    private @Nullable Credentials of(@Nullable String name, @Nullable Path key, String both) throws IOException {
        if (name != null && key != null) {
            throw new IllegalArgumentException(both + " cannot be used together; set only one");
        }
        if (key != null) {
            return new Credentials(ClusterKey.USER, ClusterKey.read(key).get(0));
        }
        return name != null ? new Credentials(name, Passwords.ofCaller(name, passwordFile)) : null;
    }

    private static @Nullable String orNull(@Nullable String text) {
        return text == null || text.isEmpty() ? null : text;
    }
}
