package io.raftmq.broker.config;

import io.raftmq.client.wire.text.Durations;
import io.raftmq.client.wire.text.Sizes;
import io.raftmq.client.wire.text.ValueException;
import java.time.Duration;

/** How the text of a setting is read. Numbers come out as {@code long}: plain, bytes, or milliseconds. */
enum ValueKind {
    TEXT("text"),
    PATH("path"),
    HOST("host name or IP address"),
    NODES("list of id@host:raftPort:clientPort, separated by commas"),
    BOOLEAN("true or false"),
    INTEGER("whole number"),
    SIZE("size"),
    DURATION("duration");

    private final String description;

    ValueKind(String description) {
        this.description = description;
    }

    /** What such a value looks like, for messages and documentation. */
    String description() {
        return description;
    }

    boolean isNumber() {
        return this == INTEGER || this == SIZE || this == DURATION;
    }

    /**
     * Reads a number of this kind. A negative number is left to the setting's range check.
     *
     * @throws ValueException if the text is not of this kind
     */
    long number(String text) {
        if (text.matches("-0*1")) {
            return -1;
        } else if (text.matches("-\\d.*")) {
            return -number(text.substring(1));
        }
        return switch (this) {
            case SIZE -> Sizes.parse(text);
            case DURATION -> Durations.parse(text).toMillis();
            case INTEGER -> {
                if (!text.matches("\\d{1,18}")) {
                    throw new ValueException(text, "is not a " + description);
                }
                yield Long.parseLong(text);
            }
            default -> throw new IllegalStateException(this + " is not a number");
        };
    }

    /** Writes a number of this kind so that {@link #number} reads it back. */
    String text(long number) {
        return switch (this) {
            case SIZE -> Sizes.format(number);
            case DURATION -> Durations.format(Duration.ofMillis(number));
            default -> Long.toString(number);
        };
    }
}
