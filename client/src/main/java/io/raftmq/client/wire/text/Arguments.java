package io.raftmq.client.wire.text;

import java.util.Optional;

/** Detects command line arguments that the JVM could not decode, before they are stored as replacement characters. */
public final class Arguments {
    private Arguments() {}

    /** The error message for the first such argument. */
    public static Optional<String> undecodable(String... arguments) {
        for (int i = 0; i < arguments.length; i++) {
            if (arguments[i].contains(TextFiles.UNDECODABLE)) {
                return Optional.of("argument " + (i + 1) + " is not valid text in the locale's encoding, "
                        + System.getProperty("sun.jnu.encoding")
                        + "; set LC_ALL to a locale with the terminal's encoding, such as C.UTF-8");
            }
        }
        return Optional.empty();
    }
}
