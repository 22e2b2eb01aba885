package io.raftmq.client;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The checks that the options share; each failure names the option. What it says is put together only when it is said: some are
 * asked for each message, and a text that nobody read took a quarter of a sender's time.
 */
final class Checks {
    private static final int MAX_NAME = 127;
    private static final long SECONDS_TO_YEAR_10000 = 253_402_300_800L;

    /** Messages mostly name the topic of the one before. Unguarded: whatever a thread finds here has passed. */
    private static @Nullable String lastName;

    private Checks() {}

    static <T> T notNull(@Nullable T value, String name) {
        if (value == null) {
            throw new NullPointerException(name + " must not be null");
        }
        return value;
    }

    /** Catches milliseconds that were taken for seconds, and times that do not fit into milliseconds. */
    static void startFrom(StartFrom value) {
        Instant time = notNull(value, "startFrom").time();
        if (time != null && Math.abs(time.getEpochSecond()) > SECONDS_TO_YEAR_10000) {
            throw new IllegalArgumentException(
                    "startFrom is " + time
                            + ", thousands of years away: use Instant.ofEpochMilli for milliseconds, or StartFrom.earliest() or latest()");
        }
    }

    /** The id of a broadcast group's member, as brokers accept it. */
    static void member(@Nullable String value) {
        if (value != null && !value.matches("[ -~]{1,255}")) {
            throw new IllegalArgumentException(
                    "a member id must be 1 to 255 printable ASCII characters, unlike '" + shortened(value) + "'");
        }
    }

    /** Adds a subscription. A second filter for a topic replaces the first, which callers rarely intend. */
    static void subscribe(Map<String, String> subscriptions, String topic, String filter) {
        String replaced = subscriptions.put(notNull(topic, "topic"), notNull(filter, "the filter of topic " + topic));
        if (replaced != null && !replaced.equals(filter) && !replaced.equals("*")) {
            System.getLogger(Filter.class.getName())
                    .log(
                            System.Logger.Level.WARNING,
                            Escapes.line(
                                    "topic " + topic + " is subscribed to twice: filter [" + filter + "] replaces ["
                                            + replaced + "]. To receive both, write one filter, as in: a || b"));
        }
    }

    /** @param rule a constant */
    static void require(boolean holds, String rule) {
        if (!holds) {
            throw broken(rule);
        }
    }

    private static IllegalArgumentException broken(String rule) {
        return new IllegalArgumentException(rule);
    }

    static void positive(Duration value, String name) {
        if (notNull(value, name).isNegative() || value.isZero()) {
            throw broken(name + " must be positive, not " + value);
        }
    }

    static void positive(long value, String name) {
        if (value <= 0) {
            throw broken(name + " must be positive, not " + value);
        }
    }

    static void between(long value, long least, long most, String name) {
        if (value < least || value > most) {
            throw broken(name + " must be " + least + " to " + most + ", not " + value);
        }
    }

    static void between(Duration value, Duration least, Duration most, String name) {
        if (notNull(value, name).compareTo(least) < 0 || value.compareTo(most) > 0) {
            throw broken(name + " must be " + least + " to " + most + ", not " + value);
        }
    }

    /** A topic or group name: what the brokers accept, refused here already. */
    static void name(String value, String what) {
        if (notNull(value, what).equals(lastName)) {
            return;
        }
        if (!isName(value) || value.equals(".") || value.equals("..")) {
            throw broken(
                    what + " must have 1 to 127 characters from a-z A-Z 0-9 _ . % | - and must not be '.' or '..': '"
                            + shortened(value) + "'");
        }
        lastName = value;
    }

    /** By hand, since it is asked for each message: a compiled pattern took a tenth of a sender's time. */
    private static boolean isName(String value) {
        if (value.isEmpty() || value.length() > MAX_NAME) {
            return false;
        }
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            boolean letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
            if (!letter && !(c >= '0' && c <= '9') && c != '_' && c != '.' && c != '%' && c != '|' && c != '-') {
                return false;
            }
        }
        return true;
    }

    /** A topic, or a group's dead letters in one: {@code %DLQ%GROUP/TOPIC}. */
    static void topicOrDeadLetters(String value) {
        int between = notNull(value, "topic").startsWith("%") ? value.indexOf('/') : -1;
        if (between >= 0) {
            name(withoutPrefix(value.substring(0, between)), "group");
        }
        topic(value.substring(between + 1));
    }

    /** A topic's name, which may be derived from the longest group name. */
    static void topic(String value) {
        name(notNull(value, "topic").length() > MAX_NAME ? withoutPrefix(value) : value, "topic");
    }

    /** Which prefixes exist is for the brokers to check. */
    private static String withoutPrefix(String name) {
        return name.replaceFirst("^%[A-Z]{1,8}%", "");
    }

    static void utf8AtMost(String value, int bytes, String name) {
        if (notNull(value, name).length() > bytes || value.getBytes(StandardCharsets.UTF_8).length > bytes) {
            throw broken(name + " must be at most " + bytes + " bytes");
        }
    }

    static void hostAndPort(String text) {
        require(!text.contains("@"), "an address must have the form host:port, without a user or password");
        int colon = text.lastIndexOf(':');
        boolean digits = colon > 0 && text.substring(colon + 1).matches("[0-9]{1,5}");
        if (!digits || Integer.parseInt(text.substring(colon + 1)) > 65_535) {
            throw broken("'" + shortened(text) + "' must have the form host:port");
        }
        String host = text.substring(0, colon);
        boolean ipv6 = host.indexOf(':') != host.lastIndexOf(':') && host.startsWith("[") == host.endsWith("]");
        if ((host.contains(":") || host.startsWith("[")) && !ipv6) {
            throw broken("'" + shortened(text) + "' must have the form host:port; write an IPv6 address as [::1]:9711");
        }
    }

    private static String shortened(String value) {
        return Escapes.line(value.length() <= 40 ? value : value.substring(0, 40) + "...");
    }
}
