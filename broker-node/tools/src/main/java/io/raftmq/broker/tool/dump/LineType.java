package io.raftmq.broker.tool.dump;

import java.util.Locale;

/** The value of a line's key {@code type}. */
enum LineType {
    MESSAGE,
    TIMER,
    TRANSACTION,
    DEAD_LETTER,
    GROUP;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
