package io.raftmq.client.cli;

import io.raftmq.client.wire.text.PasswordFile;
import io.raftmq.client.wire.text.Secrets;
import io.raftmq.client.wire.text.TextFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** Where passwords come from: files and the environment, never the command line, which everybody on the machine can read. */
final class Passwords {
    private static final int MADE_UP_BYTES = 24;

    private Passwords() {}

    /** @param madeUp the password if nobody gave one, to be shown; else null */
    record New(char[] secret, @Nullable String madeUp) {
        @Override
        public String toString() {
            return "a password";
        }
    }

    /** The caller's password. A byte order mark is kept for {@link PasswordLogin}. */
    static char[] ofCaller(String user, @Nullable Path file) throws IOException {
        String given = file != null ? read(file) : System.getenv("RAFTMQ_PASSWORD");
        if (given == null || given.isEmpty()) {
            throw new IllegalArgumentException(
                    "the password of user " + user.replaceFirst("(?s):.+", ":" + Secrets.HIDDEN)
                            + " is missing: set RAFTMQ_PASSWORD or use --password-file FILE");
        }
        return given.toCharArray();
    }

    /** A new user's password. */
    static New ofNewUser(@Nullable Path file) throws IOException {
        return givenOrGenerated(file != null ? read(file) : System.getenv("RAFTMQ_NEW_PASSWORD"));
    }

    /** A user's new signing secret. */
    static New signingSecret(@Nullable Path file) throws IOException {
        return givenOrGenerated(file != null ? read(file) : System.getenv("RAFTMQ_SIGNING_SECRET"));
    }

    private static New givenOrGenerated(@Nullable String given) {
        if (given != null && !given.isEmpty()) {
            return new New(given.replaceFirst("^" + TextFiles.BOM, "").toCharArray(), null);
        }
        byte[] random = new byte[MADE_UP_BYTES];
        new SecureRandom().nextBytes(random);
        String madeUp = Base64.getUrlEncoder().encodeToString(random);
        return new New(madeUp.toCharArray(), madeUp);
    }

    private static String read(Path file) throws IOException {
        PasswordFile read = PasswordFile.read(file);
        return (read.hadBom() ? TextFiles.BOM : "") + read.password();
    }
}
