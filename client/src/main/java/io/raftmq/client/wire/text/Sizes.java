package io.raftmq.client.wire.text;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads and writes sizes in bytes: 100, 64KiB, 10 MB, 1G, 32Mi, 1.5TiB, and none or -1 for no limit. Case is ignored, and
 * every unit is a power of 1024, as in the JVM's options.
 */
public final class Sizes {
    /** The value of {@code none}. */
    public static final long UNLIMITED = -1;

    private static final Set<String> NO_LIMIT = Set.of("none", "unlimited", "-1");
    private static final Pattern SIZE = Pattern.compile("(\\d{1,19}(\\.\\d{1,9})?)\\s*(?:([kmgt])i?b?|b|bytes?)?");
    private static final String PREFIXES = "KMGT";

    private Sizes() {}

    /** A fraction of a byte is dropped. */
    public static long parse(String text) {
        String lower = text.strip().toLowerCase(Locale.ROOT);
        if (isUnlimited(lower)) {
            return UNLIMITED;
        }
        Matcher size = SIZE.matcher(lower);
        if (!size.matches() || (size.group(2) != null && size.group(3) == null)) {
            throw new ValueException(text, "is not a valid size; use 100, 64KiB, 1MiB or 1.5GiB");
        }
        int power = size.group(3) == null ? 0 : PREFIXES.indexOf(size.group(3).toUpperCase(Locale.ROOT)) + 1;
        try {
            return new BigDecimal(size.group(1))
                    .multiply(BigDecimal.valueOf(1L << (10 * power)))
                    .toBigInteger()
                    .longValueExact();
        } catch (ArithmeticException e) {
            throw new ValueException(text, "is too large");
        }
    }

    /** Exact, in the largest unit that needs at most two decimals: 1GiB, 1.5TiB, 1000B; none if the size is negative. */
    public static String format(long bytes) {
        if (bytes < 0) {
            return "none";
        }
        for (int power = PREFIXES.length(); power > 0; power--) {
            long unit = 1L << (10 * power);
            if (bytes >= unit && bytes % (unit / 4) == 0) {
                return BigDecimal.valueOf(bytes)
                                .divide(BigDecimal.valueOf(unit))
                                .toPlainString() + PREFIXES.charAt(power - 1) + "iB";
            }
        }
        return bytes + "B";
    }

    static boolean isUnlimited(String lowerCase) {
        return NO_LIMIT.contains(lowerCase);
    }
}
