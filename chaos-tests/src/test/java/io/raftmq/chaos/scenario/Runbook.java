package io.raftmq.chaos.scenario;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.cli.RaftMqCli;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Runs the {@code raftmq} command lines of a page in docs/operations, in this process. */
public final class Runbook {
    private final List<String> lines;
    private final Map<String, String> replaced;

    public record Result(int exit, String out, String err) {
        /** Standard output of a command that must have succeeded. */
        public String ok() {
            assertThat(exit).as(out + err).isZero();
            return out;
        }
    }

    /** @param replaced words of the page, such as paths, and what the test uses in their place */
    public Runbook(String page, Map<String, String> replaced) throws IOException {
        this.replaced = replaced;
        this.lines = Files.readAllLines(Path.of("../docs/operations", page)).stream()
                .filter(line -> line.matches(" {4,}raftmq .*"))
                .map(line -> line.strip().substring("raftmq ".length()))
                .toList();
    }

    /** Runs the page's only command that starts with these words, with more arguments at its end. */
    public Result run(String start, String... more) {
        List<String> matching =
                lines.stream().filter(line -> line.startsWith(start)).toList();
        assertThat(matching).as("the page's commands that start with: " + start).hasSize(1);
        Stream<String> words = Stream.of(matching.get(0).split(" +")).map(word -> replaced.getOrDefault(word, word));
        return raftmq(Stream.concat(words, Stream.of(more)));
    }

    /** Runs any command line. */
    public static Result raftmq(Stream<String> arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int exit = RaftMqCli.run(out, err, arguments.toArray(String[]::new));
        return new Result(exit, out.toString(UTF_8), err.toString(UTF_8));
    }
}
