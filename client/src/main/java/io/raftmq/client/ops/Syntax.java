package io.raftmq.client.ops;

import io.raftmq.client.wire.text.Sizes;
import io.raftmq.client.wire.text.ValueException;
import java.util.Locale;

/** Reads and writes the values of admin operations. Invalid text is refused with a {@link ValueException}. */
public final class Syntax {
    private Syntax() {}

    /** Bytes per second; 0 for {@code none}. */
    public static long byteRate(String text) {
        return Math.max(0, Sizes.parse(text));
    }

    /** A constant's name in lower case, with spaces. */
    public static String words(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
