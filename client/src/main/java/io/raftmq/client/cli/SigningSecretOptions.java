package io.raftmq.client.cli;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that give a user a signing secret. */
final class SigningSecretOptions {
    @Option(
            names = "--new-signing-secret",
            description =
                    "Set the secret key for RocketMQ clients from RAFTMQ_SIGNING_SECRET, or generate and print one")
    private boolean wanted;

    @Option(
            names = "--signing-secret-file",
            paramLabel = "FILE",
            description = "File whose first line is the new secret key for RocketMQ clients")
    private @Nullable Path file;

    /** Null if neither option was given. */
    Passwords.@Nullable New read() throws IOException {
        return wanted || file != null ? Passwords.signingSecret(file) : null;
    }
}
