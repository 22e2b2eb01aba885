package io.raftmq.broker.monitor.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/** Sets the levels of this process's loggers, and restores a logger's own level when its override is removed. */
public final class LogLevels implements Consumer<Map<String, String>> {
    private static final String BROKER = "io.raftmq.broker.";

    /** Overrides are stored, so they may name the packages of 0.2.0. These are listed by the package that they moved into. */
    private static final Map<String, List<String>> MOVED = Map.of(
            "web", List.of("console", "http", "inprocess", "rest"),
            "tool", List.of("dump", "migrate", "recovery"),
            "monitor", List.of("stats"),
            "request", List.of("audit", "quota", "routing"),
            "replica", List.of("disk", "host", "read", "runtime"),
            "cluster", List.of("identity"));

    /** Empty for a logger that inherited its level. */
    private final Map<String, Optional<Level>> original = new HashMap<>();

    @Override
    public synchronized void accept(Map<String, String> overrides) {
        Map<String, String> levels = new HashMap<>(overrides);
        overrides.forEach((name, level) -> levels.putIfAbsent(currentName(name), level));
        original.forEach((name, level) -> {
            if (!levels.containsKey(name)) {
                logger(name).setLevel(level.orElse(null));
            }
        });
        original.keySet().retainAll(levels.keySet());
        levels.forEach((name, level) -> {
            original.putIfAbsent(name, Optional.ofNullable(logger(name).getLevel()));
            logger(name).setLevel(Level.toLevel(level));
        });
    }

    private static String currentName(String name) {
        for (var parent : MOVED.entrySet()) {
            for (String old : parent.getValue()) {
                if ((name + ".").startsWith(BROKER + old + ".")) {
                    return BROKER + parent.getKey() + "." + name.substring(BROKER.length());
                }
            }
        }
        return name;
    }

    private static Logger logger(String name) {
        return (Logger) LoggerFactory.getLogger(name.isEmpty() ? Logger.ROOT_LOGGER_NAME : name);
    }
}
