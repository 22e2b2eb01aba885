package io.raftmq.client;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The checks that the options share; each failure names the option. What it says is put together only when it is said: some are
 * asked for each message, and a text that nobody read took a quarter of a sender's time.
 */
final class Checks {
    private static final int MAX_NAME = 127;

    /** Messages mostly name the topic of the one before. Unguarded: whatever a thread finds here has passed. */
    private static @Nullable String lastName;

    private Checks() {}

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
        if (value.isNegative() || value.isZero()) {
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
        if (value.compareTo(least) < 0 || value.compareTo(most) > 0) {
            throw broken(name + " must be " + least + " to " + most + ", not " + value);
        }
    }

    /** A topic or group name: what the brokers accept, refused here already. */
    static void name(String value, String what) {
        if (value.equals(lastName)) {
            return;
        }
        if (!isName(value) || value.equals(".") || value.equals("..")) {
            throw broken(what + " must have 1 to 127 characters from a-z A-Z 0-9 _ . % - and must not be '.' or '..': '"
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
            if (!letter && !(c >= '0' && c <= '9') && c != '_' && c != '.' && c != '%' && c != '-') {
                return false;
            }
        }
        return true;
    }

    /** A topic, or a group's dead letters in one: {@code %DLQ%GROUP/TOPIC}. */
    static void topicOrDeadLetters(String value) {
        int between = value.startsWith("%DLQ%") ? value.indexOf('/') : -1;
        if (between >= 0) {
            name(value.substring("%DLQ%".length(), between), "group");
        }
        name(value.substring(between + 1), "topic");
    }

    static void utf8AtMost(String value, int bytes, String name) {
        if (value.length() > bytes || value.getBytes(StandardCharsets.UTF_8).length > bytes) {
            throw broken(name + " must be at most " + bytes + " bytes");
        }
    }

    static void hostAndPort(String text) {
        int colon = text.lastIndexOf(':');
        boolean digits = colon > 0 && text.substring(colon + 1).matches("[0-9]{1,5}");
        if (!digits || Integer.parseInt(text.substring(colon + 1)) > 65_535) {
            throw broken("'" + shortened(text) + "' must have the form host:port");
        }
    }

    private static String shortened(String value) {
        return value.length() <= 40 ? value : value.substring(0, 40) + "...";
    }
}
