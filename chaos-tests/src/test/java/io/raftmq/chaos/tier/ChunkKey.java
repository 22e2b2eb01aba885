package io.raftmq.chaos.tier;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What an object's key says about its chunk. It is parsed here, so that the checks do not rely on the broker's code. */
public record ChunkKey(long topicUid, int partition, long firstIndex, long lastIndex) {
    private static final Pattern KEY = Pattern.compile("(\\d+)-(\\d+)/[^/]+/log-(\\d+)-(\\d+)-[0-9a-f]+");

    public static Optional<ChunkKey> parse(String key) {
        Matcher parts = KEY.matcher(key);
        return parts.matches()
                ? Optional.of(new ChunkKey(
                        Long.parseLong(parts.group(1)),
                        Integer.parseInt(parts.group(2)),
                        Long.parseLong(parts.group(3)),
                        Long.parseLong(parts.group(4))))
                : Optional.empty();
    }

    /** Once all of a partition is archived, its objects must form one chain: an overlap is an orphan, and a gap is a loss. */
    static List<String> anomalies(Collection<String> partitionKeys) {
        List<String> anomalies = new ArrayList<>();
        List<ChunkKey> chunks = new ArrayList<>();
        partitionKeys.forEach(
                key -> parse(key).ifPresentOrElse(chunks::add, () -> anomalies.add("not a chunk: " + key)));
        chunks.sort(Comparator.comparingLong(ChunkKey::firstIndex));
        for (int i = 1; i < chunks.size(); i++) {
            long distance = chunks.get(i).firstIndex - chunks.get(i - 1).lastIndex;
            if (distance != 1) {
                anomalies.add((distance > 1 ? "gap: " : "overlap: ") + chunks.subList(i - 1, i + 1));
            }
        }
        return anomalies;
    }
}
