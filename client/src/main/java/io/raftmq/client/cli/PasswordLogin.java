package io.raftmq.client.cli;

import io.raftmq.client.ClientOptions;
import io.raftmq.client.Credentials;
import io.raftmq.client.FailureCode;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.wire.text.TextFiles;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Connects with a password that has invisible characters. A byte order mark is no part of a password, but earlier releases
 * stored it as one, so the login is tried without it and then with it.
 */
final class PasswordLogin {
    private PasswordLogin() {}

    static RaftMqClient connect(
            Function<ClientOptions, RaftMqClient> connector, ClientOptions.Builder options, Consumer<String> warn) {
        ClientOptions given = options.build();
        Credentials credentials = given.credentials();
        String password = credentials == null ? "" : new String(credentials.password());
        boolean hasBom = password.length() > 1 && password.startsWith(TextFiles.BOM);
        String visible = hasBom ? password.substring(1) : password;
        if (credentials == null || password.equals(visible.strip())) {
            return connector.apply(given);
        }
        try {
            return loggedIn(connector.apply(options.credentials(credentials.user(), visible.toCharArray())
                    .build()));
        } catch (RaftMqException e) {
            if (e.code() != FailureCode.UNAUTHENTICATED) {
                throw e;
            } else if (!hasBom) {
                warn.accept("the password begins or ends with a space, which counts as part of it");
                throw e;
            }
        }
        RaftMqClient client = loggedIn(connector.apply(given));
        warn.accept("the stored password of user " + credentials.user()
                + " begins with a byte order mark; set it again with: raftmq user alter " + credentials.user()
                + " --new-password-file FILE");
        return client;
    }

    /** A client logs in with its first request. */
    private static RaftMqClient loggedIn(RaftMqClient client) {
        try {
            client.admin().describeCluster();
        } catch (RaftMqException e) {
            if (e.code() != FailureCode.FORBIDDEN) {
                client.close();
                throw e;
            }
        }
        return client;
    }
}
