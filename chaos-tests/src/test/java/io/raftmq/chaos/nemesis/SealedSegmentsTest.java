package io.raftmq.chaos.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.chaos.nemesis.Traffic.Marked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SealedSegmentsTest {
    private static final Marked MESSAGE = new Marked(0, "<r/3.1>", 700);
    private static final String BODY = MESSAGE.marker().repeat(100);
    private static final String OTHER = "<r/3.10>".repeat(100);

    @TempDir
    Path data;

    private Path segment(int number, String content, boolean sealed) throws IOException {
        Path directory = Files.createDirectories(data.resolve("store/log"));
        if (sealed) {
            Files.writeString(directory.resolve(number + ".index"), "");
        }
        return Files.writeString(directory.resolve(number + ".log"), content);
    }

    private static int[] changed(Path segment, String before) throws IOException {
        String now = Files.readString(segment);
        return IntStream.range(0, before.length())
                .filter(at -> now.charAt(at) != before.charAt(at))
                .toArray();
    }

    @Test
    void flipsOneBitInEachCopyOfTheMessageAndNothingElse() throws IOException {
        Path first = segment(1, OTHER + BODY + OTHER, true);
        Path second = segment(2, BODY + OTHER, true);
        assertThat(new SealedSegments(data).corrupt(MESSAGE)).hasSize(2);
        assertThat(changed(first, OTHER + BODY + OTHER)).hasSize(1);
        assertThat(changed(first, OTHER + BODY + OTHER)[0]).isBetween(800, 1499);
        assertThat(changed(second, BODY + OTHER)).containsExactly(0);
    }

    @Test
    void leavesAMessageAloneThatHasACopyInAnOpenSegment() throws IOException {
        Path sealed = segment(1, BODY, true);
        segment(2, BODY, false);
        assertThat(new SealedSegments(data).corrupt(MESSAGE)).isEmpty();
        assertThat(sealed).hasContent(BODY);
    }
}
