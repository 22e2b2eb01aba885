package io.raftmq.broker.monitor.log;

import java.util.ArrayDeque;
import java.util.Deque;

/** The process's newest log lines, for support archives. Thread-safe. */
public final class RecentLog {
    public static final RecentLog OF_PROCESS = new RecentLog();

    private static final int MAX_CHARS = 256 << 10;

    private final Deque<String> lines = new ArrayDeque<>();
    private int chars;

    /** @param line free of secrets and message bodies, with its line break */
    public synchronized void add(String line) {
        lines.add(line);
        chars += line.length();
        while (chars > MAX_CHARS) {
            chars -= lines.remove().length();
        }
    }

    public synchronized String text() {
        return String.join("", lines);
    }
}
