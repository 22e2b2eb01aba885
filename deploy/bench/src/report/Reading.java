package peers;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collection;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** A figure of one round's measurements; NaN if they do not have it. */
interface Reading extends ToDoubleFunction<List<JsonNode>> {
    static Collection<List<JsonNode>> rounds(List<JsonNode> runs) {
        return runs.stream().collect(Collectors.groupingBy(run -> run.path("round").asInt())).values();
    }

    default Reading over(Reading other) {
        return round -> applyAsDouble(round) / other.applyAsDouble(round);
    }

    /** Its values in the rounds that have it. */
    default Spread across(Collection<List<JsonNode>> rounds) {
        return new Spread(rounds.stream().map(this::applyAsDouble).filter(Double::isFinite).toList());
    }
}
