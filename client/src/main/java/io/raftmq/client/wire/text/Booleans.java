package io.raftmq.client.wire.text;

import java.util.Locale;

/** Reads true, yes, on or 1 and false, no, off or 0. Case is ignored. */
public final class Booleans {
    private Booleans() {}

    /** @throws ValueException for any other text */
    public static boolean parse(String text) {
        return switch (text.strip().toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on", "1" -> true;
            case "false", "no", "off", "0" -> false;
            default -> throw new ValueException(text, "is not true or false");
        };
    }
}
