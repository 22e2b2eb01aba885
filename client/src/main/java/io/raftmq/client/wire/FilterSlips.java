package io.raftmq.client.wire;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Recognises filters that are well formed but probably drop the messages that their author wants. */
public final class FilterSlips {

    /** The warning about a tag that {@link #isHardToMatch}. */
    public static final String HARD_TO_MATCH =
            "has surrounding blanks or contains ||. A message has one tag, and a tag filter"
                    + " matches this one only if the whole filter is exactly the same text";

    /** Narrow, since a match is refused: {@code v=1}, {@code Europe > Spain} and {@code sign in (web)} are plausible tags. */
    private static final Pattern CONDITION = Pattern.compile(
            "[=<>]\\s*['\"]"
                    + "|\\s(==?|!=|<>|[<>]=?)\\s*(-?\\d|(true|false)\\b)"
                    + "|\\w[<>]=?\\s*-?\\d"
                    + "|\\s(in\\s*\\(\\s*('|-?\\d+\\s*[,)])|is\\s+(not\\s+)?null\\b|between\\s+-?[\\d.]+\\s+and\\s"
                    + "|(like|contains|startswith|endswith)\\s*')",
            Pattern.CASE_INSENSITIVE);

    private static final Pattern OTHER_SEPARATOR =
            Pattern.compile("[,;|&\uFF0C]|\\s(or|and)\\s", Pattern.CASE_INSENSITIVE);
    private static final Pattern WILDCARD = Pattern.compile("[*?%#^]|\\.[+>]$");
    private static final Pattern QUOTED = Pattern.compile("^['\"\\[(]");
    private static final Pattern OPERATOR = Pattern.compile("[=<>]|^!|^not\\s|^sql\\s", Pattern.CASE_INSENSITIVE);

    private static final Pattern STRING = Pattern.compile("'[^']*'|\"[^\"]*\"|`[^`]*`");
    private static final Pattern BARE_VALUE =
            Pattern.compile("[\\p{L}\\d_?]\\s*(=|<>)\\s*(?!(true|false)\\b)\\p{L}", Pattern.CASE_INSENSITIVE);
    private static final Pattern MISSPELLED_TAGS = Pattern.compile("(?<![\\w.$])([Tt]ags?|TAG|[Kk]eys)(?![\\w.$])");

    private FilterSlips() {}

    /** Whether a filter that lists this tag among others would miss it. */
    public static boolean isHardToMatch(String tag) {
        return tag.strip().length() != tag.length() || tag.contains("||");
    }

    /** Whether a filter without the {@code sql:} prefix is unmistakably a condition. */
    public static boolean lacksSqlPrefix(String filter) {
        return !isSql(filter) && CONDITION.matcher(filter).find();
    }

    /** A warning about the filter, or null if nothing in it is suspicious. */
    public static @Nullable String warning(String filter) {
        if (filter.length() > FilterSyntax.MAX_CHARS || filter.strip().equals(FilterSyntax.ALL)) {
            return null;
        }
        String problem = isSql(filter) ? ofCondition(filter) : ofTags(filter);
        return problem == null
                ? null
                : "filter [" + Printable.line(filter) + "] " + problem + ". Messages that do not match are skipped";
    }

    private static boolean isSql(String filter) {
        return filter.stripLeading()
                .regionMatches(true, 0, FilterSyntax.SQL_PREFIX, 0, FilterSyntax.SQL_PREFIX.length());
    }

    private static @Nullable String ofTags(String filter) {
        boolean condition = lacksSqlPrefix(filter);
        for (String part : filter.split("\\|\\|", -1)) {
            String tag = part.strip();
            String literal = "matches the literal tag [" + Printable.line(tag) + "]; ";
            if (condition || OPERATOR.matcher(tag).find()) {
                return literal + "a condition is written as in: sql: region = 'eu'";
            } else if (OTHER_SEPARATOR.matcher(tag).find()) {
                return literal + "several tags are written as in: a || b";
            } else if (WILDCARD.matcher(tag).find()) {
                return literal + "tags have no wildcards, a prefix is written as in: sql: TAGS STARTSWITH 'order.'";
            } else if (QUOTED.matcher(tag).find()) {
                return literal + "tags are written without quotes or brackets";
            }
        }
        return null;
    }

    private static @Nullable String ofCondition(String filter) {
        String bare = STRING.matcher(filter).replaceAll(quoted -> quoted.group().startsWith("'") ? "''" : "?");
        if (BARE_VALUE.matcher(bare).find()) {
            return "compares two properties; a string is written in single quotes";
        }
        return MISSPELLED_TAGS.matcher(bare).find()
                ? "names a user property; the message's tag is TAGS and its keys are KEYS, in upper case"
                : null;
    }
}
