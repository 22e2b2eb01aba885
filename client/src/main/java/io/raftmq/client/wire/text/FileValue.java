package io.raftmq.client.wire.text;

import java.io.File;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Interprets a value in a configuration file: quotes, a trailing comment, escapes, variables and a leading {@code ~}. */
public final class FileValue {
    private static final String OPENING_QUOTES = "\"'“‘";
    private static final String CLOSING_QUOTES = "\"'”’";
    private static final Pattern ESCAPE = Pattern.compile("\\\\(u\\p{XDigit}{4}|.)", Pattern.DOTALL);
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{([^}]*)}|^\\$(\\w+)");

    private FileValue() {}

    /** Throws a {@link ValueException} if the value is ambiguous. */
    public static String read(String raw, boolean isPath, Map<String, String> environment) {
        String text = raw.strip();
        int quote = text.isEmpty() ? -1 : OPENING_QUOTES.indexOf(text.charAt(0));
        String value =
                quote < 0 ? raw.substring(0, commentStart(raw)).strip() : quoted(text, CLOSING_QUOTES.charAt(quote));
        if (value.contains(TextFiles.UNDECODABLE)) {
            throw new ValueException(value, "is not UTF-8; save the file as UTF-8");
        } else if (text.startsWith("'")) {
            return value;
        }
        for (Matcher escape = ESCAPE.matcher(value); escape.find(); ) {
            if (escape.group(1).length() == 1
                    && Character.isLetterOrDigit(escape.group(1).charAt(0))) {
                throw new ValueException(
                        value,
                        "has a backslash, which starts an escape; write / in a path, or put the value in single quotes");
            }
        }
        value = expand(unescape(value), environment);
        return isPath ? path(value, environment) : value;
    }

    /** The value as {@link java.util.Properties} reads it, and earlier releases did. */
    public static String literal(String raw) {
        return unescape(raw).strip();
    }

    /** Writes a value so that {@link #read} returns it. */
    public static String write(String value) {
        return value.matches("[^\\s\"'“‘~$\\\\]*") || value.contains("'") ? value : "'" + value + "'";
    }

    /** The index of the first {@code #} that follows whitespace, or the text's length. */
    public static int commentStart(String text) {
        for (int i = 0; i + 1 < text.length(); i++) {
            if (text.charAt(i) == '\\') {
                i++;
            } else if (Character.isWhitespace(text.charAt(i)) && text.charAt(i + 1) == '#') {
                return i + 1;
            }
        }
        return text.length();
    }

    public static String unescape(String text) {
        return ESCAPE.matcher(text)
                .replaceAll(escape -> Matcher.quoteReplacement(
                        switch (escape.group(1)) {
                            case "t" -> "\t";
                            case "n" -> "\n";
                            case "r" -> "\r";
                            case "f" -> "\f";
                            default ->
                                escape.group(1).startsWith("u")
                                                && escape.group(1).length() > 1
                                        ? Character.toString(
                                                Integer.parseInt(escape.group(1).substring(1), 16))
                                        : escape.group(1);
                        }));
    }

    private static String quoted(String text, char closing) {
        int end = text.indexOf(closing, 1);
        if (end < 0) {
            throw new ValueException(text, "has no closing quote");
        }
        String rest = text.substring(end + 1).strip();
        if (!rest.isEmpty() && !rest.startsWith("#")) {
            throw new ValueException(text, "continues after its closing quote; quote the whole value");
        }
        return text.substring(1, end);
    }

    private static String expand(String value, Map<String, String> environment) {
        return VARIABLE.matcher(value).replaceAll(variable -> {
            String name = variable.group(1) != null ? variable.group(1) : variable.group(2);
            String replacement = environment.getOrDefault(name, "");
            if (replacement.isEmpty()) {
                throw new ValueException(
                        value,
                        "uses an environment variable that is not set",
                        "uses the environment variable " + name + ", which is not set");
            }
            return Matcher.quoteReplacement(replacement);
        });
    }

    private static String path(String value, Map<String, String> environment) {
        if (value.equals("~") || value.startsWith("~/")) {
            String home = environment.getOrDefault("HOME", System.getProperty("user.home", ""));
            if (!new File(home).isAbsolute()) {
                throw new ValueException(value, "begins with ~, but HOME is not set; write the full path");
            }
            return home + value.substring(1);
        } else if (value.startsWith("~")) {
            throw new ValueException(value, "names another user's home directory; write the full path");
        } else if (File.separatorChar == '/' && value.matches("[A-Za-z]:[/\\\\].*")) {
            throw new ValueException(value, "is a Windows path, and this system is not Windows");
        }
        return value;
    }
}
