package io.raftmq.chaos.planted;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A mistake somebody could have made: in one class, this code stands instead of that.
 *
 * @param what the mistake
 * @param hunt the checker that is to see it
 * @param type the class, by its full name
 * @param edits what is changed in it
 * @param symptom a regular expression for the message of the failure that it must produce
 */
record PlantedBug(String what, Hunt hunt, String type, List<Edit> edits, String symptom) {
    /**
     * One place in the source.
     *
     * @param right the code as it is, blanks aside; it stands there once
     * @param wrong the code with the mistake
     */
    record Edit(String right, String wrong) {}

    PlantedBug(String what, Hunt hunt, String type, String right, String wrong, String symptom) {
        this(what, hunt, type, List.of(new Edit(right, wrong)), symptom);
    }

    /** The class's source with the mistake in it. */
    String source() throws IOException {
        String path = type.replace('.', '/') + ".java";
        String source = Files.readString(
                Path.of("..", hunt.module, "src", "main", "java").resolve(path));
        for (Edit edit : edits) {
            source = edited(source, edit);
        }
        return source;
    }

    private String edited(String source, Edit edit) {
        Matcher found = Pattern.compile(Pattern.quote(edit.right()).replaceAll("\\s+", "\\\\E\\\\s+\\\\Q"))
                .matcher(source);
        if (!found.find()) {
            throw new IllegalStateException(this + ": the code has changed, plant it anew");
        }
        String planted = source.substring(0, found.start()) + edit.wrong() + source.substring(found.end());
        if (found.find()) {
            throw new IllegalStateException(this + ": there are two such places");
        }
        return planted;
    }

    /** Whether {@code failure} or one of its causes is the expected one. */
    boolean explains(Throwable failure) {
        Pattern expected = Pattern.compile(symptom);
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause ->
                        expected.matcher(String.valueOf(cause.getMessage())).find());
    }

    @Override
    public String toString() {
        return what;
    }
}
