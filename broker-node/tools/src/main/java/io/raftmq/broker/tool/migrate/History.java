package io.raftmq.broker.tool.migrate;

import io.raftmq.client.wire.MessageRecord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What ties a partition's copies to the source's offsets, which a source reuses after it has lost its newest messages.
 *
 * @param last the source offset of the newest copy; negative if there is none, or it is not known
 * @param checksum that copy's {@link Digest}
 */
record History(long last, int checksum, List<Rewind> rewinds) {
    static final History EMPTY = new History(-1, 0, List.of());
    /** Of a checkpoint that 0.2.0 wrote. */
    static final History UNKNOWN = new History(-2, 0, List.of());

    /** At the partition's offset {@code at}, the mirror went back to the source offset {@code to}. */
    record Rewind(long at, long to) {}

    static History parse(String text) {
        long[] numbers =
                Arrays.stream(text.split(",", -1)).mapToLong(Long::parseLong).toArray();
        List<Rewind> rewinds = new ArrayList<>();
        for (int i = 2; i + 1 < numbers.length; i += 2) {
            rewinds.add(new Rewind(numbers[i], numbers[i + 1]));
        }
        return new History(numbers[0], (int) numbers[1], List.copyOf(rewinds));
    }

    String text() {
        return last + "," + checksum
                + rewinds.stream()
                        .map(rewind -> "," + rewind.at() + "," + rewind.to())
                        .collect(Collectors.joining());
    }

    History endingWith(@Nullable MessageRecord copy) {
        return copy == null
                ? new History(-1, 0, rewinds)
                : new History(SourceMessage.offsetOf(copy), Digest.of(copy), rewinds);
    }

    History rewound(long at, long to) {
        return new History(
                last,
                checksum,
                Stream.concat(rewinds.stream(), Stream.of(new Rewind(at, to))).toList());
    }

    /** Whether the source has lost the original of the copy at an offset. */
    boolean isOrphan(long offset, MessageRecord copy) {
        return rewinds.stream().anyMatch(rewind -> offset < rewind.at() && SourceMessage.offsetOf(copy) >= rewind.to());
    }
}
