package io.raftmq.broker.monitor.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/** Sets the levels of this process's loggers, and restores a logger's own level when its override is removed. */
public final class LogLevels implements Consumer<Map<String, String>> {
    /** Empty for a logger that inherited its level. */
    private final Map<String, Optional<Level>> original = new HashMap<>();

    @Override
    public synchronized void accept(Map<String, String> levels) {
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

    private static Logger logger(String name) {
        return (Logger) LoggerFactory.getLogger(name.isEmpty() ? Logger.ROOT_LOGGER_NAME : name);
    }
}
