package io.raftmq.broker;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The command lines that a page of docs/operations shows for one verb. */
final class PageCommands {
    private PageCommands() {}

    /** The words after {@code raftmq} and before any redirection, with the page's example values replaced. */
    static List<List<String>> of(String page, String verb, Map<String, String> replaced) throws IOException {
        return Files.readAllLines(Path.of("../docs/operations", page)).stream()
                .filter(line -> line.matches(" {4,}raftmq " + verb + "\\b.*"))
                .map(line -> Stream.of(line.strip().split(" +"))
                        .skip(1)
                        .takeWhile(word -> !word.equals(">"))
                        .map(word -> replaced.getOrDefault(word, word))
                        .toList())
                .toList();
    }
}
