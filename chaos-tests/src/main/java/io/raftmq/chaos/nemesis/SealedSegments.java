package io.raftmq.chaos.nemesis;

import io.raftmq.chaos.cluster.ClusterException;
import io.raftmq.chaos.nemesis.Traffic.Marked;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/** Corrupts a chosen message in a node's sealed segments. It is found by its body, so the log's format does not matter. */
final class SealedSegments {
    private final Path data;

    /** @param data the node's data directory; the node may be running */
    SealedSegments(Path data) {
        this.data = data;
    }

    private record Place(Path segment, long position) {}

    /**
     * Flips a bit in every copy of the message, since erased replicas leave dead ones behind, and says where. Does nothing if a copy
     * is in a segment that is not sealed.
     */
    List<String> corrupt(Marked message) {
        try {
            List<Place> places = new ArrayList<>();
            for (Path segment : StoreFile.SEGMENT.in(data)) {
                find(segment, message, places);
            }
            List<String> flipped = new ArrayList<>();
            if (places.stream().allMatch(place -> isSealed(place.segment()))) {
                for (Place place : places) {
                    if (flip(place)) {
                        flipped.add(place.segment().getFileName() + " at byte " + place.position());
                    }
                }
            }
            return flipped;
        } catch (IOException e) {
            throw new ClusterException("cannot corrupt a segment in " + data, e);
        }
    }

    /** A probe every half body hits each copy at least once. */
    private static void find(Path segment, Marked message, List<Place> places) throws IOException {
        ByteBuffer probe = ByteBuffer.allocate(2 * message.marker().length());
        try (FileChannel file = FileChannel.open(segment)) {
            for (long at = 0; file.read(probe.clear(), at) > 0; at += message.bytes() / 2) {
                int found = new String(probe.array(), 0, probe.position(), StandardCharsets.ISO_8859_1)
                        .indexOf(message.marker());
                if (found >= 0) {
                    places.add(new Place(segment, at + found));
                    at += message.bytes() / 2;
                }
            }
        } catch (NoSuchFileException reclaimed) {
            // It held nothing that is live.
        }
    }

    private static boolean isSealed(Path segment) {
        return Files.exists(
                segment.resolveSibling(String.valueOf(segment.getFileName()).replace(".log", ".index")));
    }

    private static boolean flip(Place place) throws IOException {
        try (FileChannel file = FileChannel.open(place.segment(), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer one = ByteBuffer.allocate(1);
            if (file.read(one, place.position()) < 1) {
                return false;
            }
            file.write(one.put(0, (byte) (one.get(0) ^ 1)).rewind(), place.position());
            file.force(false);
            return true;
        } catch (NoSuchFileException reclaimed) {
            return false;
        }
    }
}
