package io.raftmq.broker.web.console.view;

import java.util.Locale;

/** How much attention something deserves. */
public enum Tone {
    PLAIN,
    GOOD,
    INFO,
    WARN,
    BAD;

    public String style() {
        return name().toLowerCase(Locale.ROOT);
    }
}
