package io.raftmq.client.wire.text;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Keeps secrets out of messages that quote what a user wrote, also when the secret is in the wrong place. */
public final class Secrets {
    /** Stands for text that is not shown. */
    public static final String HIDDEN = "(hidden)";

    /** A URL's user and password, which may contain any character, or the same without a scheme. */
    private static final Pattern USER_INFO = Pattern.compile("(?s)^([^:@]*+:/*+).+@");

    /** What follows one of these may be secret: a URL's query, a private key's first line, or the name of a secret. */
    private static final Pattern MARKER = Pattern.compile(
            "(?i)\\?(?=[\\w-]++=)|PRIVATE KEY-----|credentials[-_]command[\\s=:]|(secret|password|token|keys?-file)[\\w-]{0,20}+( ?=|\" ?:)");

    /** Random text is hardly ever a name with an extension, or a path in lower case. */
    private static final Pattern PLAIN_PATH = Pattern.compile("[^:=]*\\.[a-z][a-z0-9]{1,9}|(?=.*/)[a-z0-9/._~-]+");

    private static final Pattern SECRET_OPTION =
            Pattern.compile("(?i)--?(?!.*-file$)[a-z0-9-]*(pass|secret|token|credentials)[a-z-]*");

    private Secrets() {}

    /** The value without the parts that look like secrets. */
    public static String hide(String value) {
        String shown = USER_INFO.matcher(value).replaceFirst("$1" + HIDDEN + "@");
        Matcher marker = MARKER.matcher(shown);
        return marker.find() ? shown.substring(0, marker.end()) + HIDDEN : shown;
    }

    public static boolean appearIn(String value) {
        return !hide(value).equals(value);
    }

    /** Whether what was given as the path of a secret's file may be the secret itself. */
    public static boolean mayBeContent(Path file) {
        Path workingDirectory = Path.of("").toAbsolutePath();
        Path written = file.startsWith(workingDirectory) ? workingDirectory.relativize(file) : file;
        Path parent = written.getNameCount() > 1 ? written.getParent() : null;
        boolean inDirectory = parent != null && Files.isDirectory(parent);
        return !inDirectory && !PLAIN_PATH.matcher(written.toString()).matches() && !Files.exists(file);
    }

    /** Call this before reading a secret's file, since any other failure names the path. */
    public static void requirePath(Path file, String what) throws IOException {
        if (mayBeContent(file)) {
            throw new FileSystemException(
                    "the " + what
                            + " cannot be read: no such file. Its name is not shown, since it may be the secret itself; give a file's path");
        }
    }

    /**
     * Hides arguments in a usage error, which has them in single quotes. From an option for a secret on, only option names are shown.
     *
     * @param allValues whether any value may be a secret
     */
    public static String hideArguments(String message, String[] arguments, boolean allValues) {
        String result = message;
        boolean secret = allValues;
        for (String argument : arguments) {
            String name = argument.split("=", 2)[0];
            boolean option = name.matches("--[a-z0-9-]+|-[a-zA-Z]");
            secret |= SECRET_OPTION.matcher(name).matches();
            String prefix = option ? argument.substring(0, Math.min(argument.length(), name.length() + 1)) : "";
            String value = argument.substring(prefix.length());
            if (!value.isEmpty()) {
                String shown = secret ? HIDDEN : hide(value);
                result = result.replace("'" + argument + "'", "'" + prefix + shown + "'")
                        .replace("'" + value + "'", "'" + shown + "'");
            }
        }
        return result;
    }
}
