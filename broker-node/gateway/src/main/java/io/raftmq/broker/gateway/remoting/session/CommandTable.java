package io.raftmq.broker.gateway.remoting.session;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The handler of each request code. Filled before the gateway's ports open. */
public final class CommandTable {
    private final Map<Integer, CommandHandler> handlers = new HashMap<>();

    public void register(int code, CommandHandler handler) {
        if (handlers.put(code, handler) != null) {
            throw new IllegalArgumentException("request code " + code + " has two handlers");
        }
    }

    /** Replaces a code's handler by one that is made from it. */
    public void wrap(int code, UnaryOperator<CommandHandler> wrapper) {
        handlers.put(code, wrapper.apply(Objects.requireNonNull(handlers.get(code))));
    }

    public Set<Integer> codes() {
        return Collections.unmodifiableSet(handlers.keySet());
    }

    @Nullable
    CommandHandler handler(int code) {
        return handlers.get(code);
    }
}
