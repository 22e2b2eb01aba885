package io.raftmq.broker.web.console.site;

import io.raftmq.broker.web.console.view.Block;
import io.raftmq.broker.web.console.view.Cell;
import io.raftmq.broker.web.console.view.Tone;
import io.raftmq.client.ops.Warned;
import java.util.List;
import java.util.stream.Stream;

/**
 * What an action did.
 *
 * @param next the page that shows the result
 * @param repeat the encoded form that the browser posts a second later to continue, or empty
 */
public record Outcome(Cell message, String next, List<Block> results, String repeat) {
    public Outcome(Cell message, String next) {
        this(message, next, List.of(), "");
    }

    public static Outcome of(Warned<?> result, Cell message, String next) {
        return new Outcome(message, next).withWarnings(result.warnings());
    }

    Outcome withWarnings(List<String> warnings) {
        Stream<Block> notices =
                warnings.stream().map(warning -> new Block.Notice(Tone.WARN, Cell.text(warning), Cell.NONE));
        return new Outcome(
                message, next, Stream.concat(notices, results.stream()).toList(), repeat);
    }
}
