package io.raftmq.broker.partition.format;

import io.raftmq.broker.partition.model.group.ClassicPositions;
import io.raftmq.broker.partition.model.group.ResetFollowers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * {@link ClassicPositions} as an optional field: the last of its record or row, unless a flag announces it. {@link ClassicPositions#NONE} has no bytes,
 * so earlier releases' records and rows are unchanged.
 *
 * <pre>
 * firstPulled hasFollowers [generation staleEnd sinceMs count client...] count (holder unrenewedMs)...
 * </pre>
 */
public final class ClassicPositionsCodec {
    private ClassicPositionsCodec() {}

    public static ByteSink write(ClassicPositions positions, ByteSink to) {
        if (positions.equals(ClassicPositions.NONE)) {
            return to;
        }
        ResetFollowers followers = positions.followers();
        to.zigzag(positions.firstPulled()).varint(followers == null ? 0 : 1);
        if (followers != null) {
            to.varint(followers.generation())
                    .varint(followers.staleEnd())
                    .varint(followers.sinceMs())
                    .varint(followers.clients().size());
            followers.clients().forEach(to::zigzag);
        }
        to.varint(positions.unrenewedMs().size());
        new TreeMap<>(positions.unrenewedMs())
                .forEach((holder, ms) -> to.zigzag(holder).varint(ms));
        return to;
    }

    public static ClassicPositions read(ByteSource from) {
        if (from.left() == 0) {
            return ClassicPositions.NONE;
        }
        long firstPulled = from.zigzag();
        ResetFollowers followers = from.varint(0, 1) == 0
                ? null
                : new ResetFollowers(from.varint(), from.varint(), from.varint(), clients(from));
        Map<Integer, Long> unrenewedMs = new HashMap<>();
        for (int left = from.varint(0, from.left()); left > 0; left--) {
            unrenewedMs.put((int) from.zigzag(), from.varint());
        }
        return new ClassicPositions(firstPulled, followers, unrenewedMs);
    }

    private static List<Integer> clients(ByteSource from) {
        List<Integer> clients = new ArrayList<>();
        for (int left = from.varint(0, from.left()); left > 0; left--) {
            clients.add((int) from.zigzag());
        }
        return clients;
    }
}
