package io.raftmq.client.objectstore;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads access keys as bare lines, as {@code name=value} lines, or as the CSV file of a provider's console. Messages never show a value. */
final class KeysFile {
    private static final Pattern ASSIGNMENT = Pattern.compile("(?:export\\s+)?([\\w -]+?)\\s*[=:]\\s*(.*)");
    private static final String ID = "accesskeyid";
    private static final String SECRET = "secretaccesskey";
    private static final String TOKEN = "sessiontoken";

    private KeysFile() {}

    static AccessKeys parse(String text) {
        List<String> lines =
                text.lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
        List<String> content =
                lines.stream().filter(line -> !line.startsWith("#")).toList();
        Map<String, String> named = named(content);
        if (named.containsKey(ID)) {
            return of(List.of(named.get(ID), named.getOrDefault(SECRET, ""), named.getOrDefault(TOKEN, "")));
        }
        // A secret may begin with # too.
        return of(lines.stream()
                .dropWhile(line -> line.startsWith("#"))
                .filter(line -> !line.startsWith("# "))
                .toList());
    }

    /** From the id, the secret and an optional token. */
    static AccessKeys of(List<String> values) {
        if (values.size() < 2
                || values.size() > 3
                || values.get(0).isEmpty()
                || values.get(1).isEmpty()) {
            throw new IllegalArgumentException(
                    "S3 needs an access key id and a secret key: put them on two lines of --s3-keys-file,"
                            + " or in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or name a source with --s3-credentials");
        }
        return new AccessKeys(values.get(0), values.get(1), values.size() > 2 ? values.get(2) : "", Instant.MAX);
    }

    private static Map<String, String> named(List<String> lines) {
        Map<String, String> fields = new HashMap<>();
        List<String> header = lines.isEmpty()
                ? List.of()
                : cells(lines.get(0)).stream().map(KeysFile::name).toList();
        boolean csv = header.contains(ID) && header.contains(SECRET);
        for (String line : lines.subList(csv ? 1 : 0, lines.size())) {
            Matcher assignment = ASSIGNMENT.matcher(line);
            if (csv) {
                List<String> row = cells(line);
                for (int i = 0; i < Math.min(header.size(), row.size()); i++) {
                    put(header.get(i), row.get(i), fields);
                }
            } else if (assignment.matches()) {
                put(name(assignment.group(1)), unquoted(assignment.group(2)), fields);
            }
        }
        return fields;
    }

    private static void put(String name, String value, Map<String, String> fields) {
        if (!value.isEmpty() && fields.put(name, value) != null && name.equals(ID)) {
            throw new IllegalArgumentException("--s3-keys-file holds several access keys: keep only one");
        }
    }

    private static List<String> cells(String line) {
        return Stream.of(line.split("[,;\t]", -1)).map(KeysFile::unquoted).toList();
    }

    private static String name(String written) {
        return written.toLowerCase(Locale.ROOT)
                .replaceAll("^aws|[^a-z]", "")
                .replace("accesskeysecret", SECRET)
                .replace("securitytoken", TOKEN);
    }

    private static String unquoted(String value) {
        return value.strip().replaceFirst("^([\"'])(.*)\\1$", "$2");
    }
}
