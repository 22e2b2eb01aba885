package io.raftmq.chaos.docs;

import java.util.Arrays;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes and reads the parts of Markdown that the manual uses. */
final class Markdown {
    private Markdown() {}

    static String header(String... titles) {
        return row(titles) + "|" + " --- |".repeat(titles.length) + "\n";
    }

    static String row(String... cells) {
        return Arrays.stream(cells)
                .map(cell -> cell.replace("|", "\\|").replaceAll("\\s+", " ").strip())
                .collect(Collectors.joining(" | ", "| ", " |\n"));
    }

    /** Plain text that must not be read as HTML or emphasis. */
    static String text(String plain) {
        return plain.replace("<", "&lt;").replace("*", "\\*");
    }

    /** The anchor that GitHub gives a heading. */
    static String slug(String heading) {
        return heading.replaceAll("]\\([^)]*\\)", "")
                .strip()
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^\\p{L}\\p{N}_ -]", "")
                .replace(' ', '-');
    }

    static Set<String> anchors(String page) {
        Set<String> anchors = new HashSet<>();
        Repository.find("(?m)^#+ (.*)$", withoutFences(page))
                .map(Markdown::slug)
                .forEach(slug -> {
                    String unique = slug;
                    for (int repeat = 1; !anchors.add(unique); repeat++) {
                        unique = slug + "-" + repeat;
                    }
                });
        Repository.find("<a id=\"([^\"]+)\"", page).forEach(anchors::add);
        return anchors;
    }

    static Stream<String> relativeLinks(String page) {
        return Repository.find("]\\(([^)\\s]+)\\)", withoutFences(page).replaceAll("`[^`]*`", ""))
                .filter(link -> !link.matches("[a-z]+:.*"));
    }

    static Stream<String> codeSpans(String page) {
        return Repository.find("`([^`]+)`", withoutFences(page))
                .map(span -> span.replace("\\|", "|").replace('\n', ' '));
    }

    /** Each fenced block, and each line of an indented one. */
    static Stream<String> codeBlocks(String page) {
        return Repository.find("(?ms)(^ *```.*?^ *```|^ {4}[^\\n]+)", page);
    }

    /** The page without fenced blocks and link targets. */
    static String prose(String page) {
        return withoutFences(page).replaceAll("]\\([^)]*\\)", "]");
    }

    private static String withoutFences(String page) {
        return page.replaceAll("(?ms)^ *```.*?^ *```", "");
    }
}
