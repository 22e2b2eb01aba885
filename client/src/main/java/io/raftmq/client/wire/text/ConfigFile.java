package io.raftmq.client.wire.text;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits the text of a properties file into entries with line numbers. {@link FileValue} interprets the values. */
public final class ConfigFile {
    private static final Pattern ENTRY = Pattern.compile("((?:\\\\.|[^\\s=:\\\\])*+)\\s*+([=:]?)(.*)", Pattern.DOTALL);

    private ConfigFile() {}

    /** An entry, whose {@code raw} is the text after the separator, with its leading spaces, escapes, quotes and comment. */
    public record Entry(String key, String raw, int line, boolean hasSeparator) {
        /** Whether it looks like NAME=VALUE. Otherwise its key may be a piece of a secret that was broken across lines. */
        public boolean isAssignment() {
            return hasSeparator && key.matches("[\\w.-]+") && !raw.matches("[=\\s]*");
        }

        /** For a message about an unknown key. */
        public String shownKey() {
            return isAssignment() ? key : Secrets.HIDDEN;
        }
    }

    public static List<Entry> entries(byte[] bytes) {
        List<String> lines = TextFiles.decode(bytes).lines().toList();
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            int number = i + 1;
            String line = lines.get(i).stripLeading();
            if (line.isEmpty() || line.startsWith("#") || line.startsWith("!")) {
                continue;
            }
            StringBuilder joined = new StringBuilder();
            while (isContinued(line)) {
                joined.append(line, 0, line.length() - 1);
                line = ++i < lines.size() ? lines.get(i).stripLeading() : "";
            }
            Matcher entry = ENTRY.matcher(joined.append(line));
            if (!joined.isEmpty() && entry.matches()) {
                entries.add(new Entry(
                        FileValue.unescape(entry.group(1)),
                        entry.group(3),
                        number,
                        !entry.group(2).isEmpty()));
            }
        }
        return entries;
    }

    /** A backslash that ends a trailing comment does not continue the line: in GBK it may be half of a character. */
    private static boolean isContinued(String line) {
        int backslashes = 0;
        while (backslashes < line.length() && line.charAt(line.length() - 1 - backslashes) == '\\') {
            backslashes++;
        }
        return backslashes % 2 == 1 && FileValue.commentStart(line) == line.length();
    }
}
