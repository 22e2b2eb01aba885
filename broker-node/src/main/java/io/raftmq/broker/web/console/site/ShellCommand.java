package io.raftmq.broker.web.console.site;

import io.raftmq.client.wire.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A {@code raftmq} command line, quoted for a POSIX shell. Values with control characters use {@code $'...'}. */
public final class ShellCommand {
    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_%+,./:@-][A-Za-z0-9_%+,./:=@-]*");

    private final String command;
    private final List<String> arguments = new ArrayList<>();
    private final List<String> options = new ArrayList<>();

    public ShellCommand(String command) {
        this.command = command;
    }

    public ShellCommand argument(Object value) {
        arguments.add(quote(value.toString()));
        return this;
    }

    /** Nothing is added for an empty value. */
    public ShellCommand option(String name, String value) {
        if (!value.isEmpty()) {
            options.add(name + (value.startsWith("-") ? "=" : " ") + quote(value));
        }
        return this;
    }

    void flag(String word) {
        options.add(quote(word));
    }

    @Override
    public String toString() {
        boolean ambiguous = arguments.stream().anyMatch(argument -> argument.matches("(?s)\\$?'?-.*"));
        List<List<String>> parts = ambiguous ? List.of(options, List.of("--"), arguments) : List.of(arguments, options);
        return "raftmq " + command
                + parts.stream().flatMap(List::stream).map(word -> " " + word).collect(Collectors.joining());
    }

    private static String quote(String value) {
        if (PLAIN.matcher(value).matches()) {
            return value;
        } else if (Printable.line(value).equals(value)) {
            return "'" + value.replace("'", "'\\''") + "'";
        }
        return "$'" + Printable.line(value.replace("\\", "\\\\").replace("'", "\\'")) + "'";
    }
}
