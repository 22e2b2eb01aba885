package io.raftmq.chaos.planted;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The safety bugs of {@code planted/raft-safety.txt}, which the Raft simulation's random run must find without help. */
final class SafetyBugs {
    static final List<PlantedBug> ALL = read();

    private SafetyBugs() {}

    private static List<PlantedBug> read() {
        try (InputStream in =
                Objects.requireNonNull(SafetyBugs.class.getResourceAsStream("/planted/raft-safety.txt"))) {
            List<PlantedBug> bugs = new ArrayList<>();
            for (String paragraph : new String(in.readAllBytes(), StandardCharsets.UTF_8).split("\\R\\R", -1)) {
                List<String> lines =
                        paragraph.lines().filter(line -> !line.startsWith("#")).toList();
                if (!lines.isEmpty()) {
                    bugs.add(parse(lines));
                }
            }
            return List.copyOf(bugs);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static PlantedBug parse(List<String> lines) {
        List<PlantedBug.Edit> edits = new ArrayList<>();
        for (int i = 3; i < lines.size(); i += 2) {
            edits.add(new PlantedBug.Edit(value(lines.get(i), "-"), value(lines.get(i + 1), "+")));
        }
        String type = "io.raftmq.store." + value(lines.get(1), "class:");
        return new PlantedBug(value(lines.get(0), "bug:"), Hunt.RANDOM_RUN, type, edits, "violated: ");
    }

    private static String value(String line, String key) {
        if (!line.startsWith(key)) {
            throw new IllegalStateException("expected \"" + key + "\": " + line);
        }
        return line.substring(key.length()).strip();
    }
}
