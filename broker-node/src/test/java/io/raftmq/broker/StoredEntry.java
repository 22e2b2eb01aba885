package io.raftmq.broker;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A Raft entry in a stopped node's log, which a test can corrupt without touching another entry. All groups share the log, so an
 * entry's neighbours differ from run to run.
 *
 * @param trailer of the write that holds the entry
 */
record StoredEntry(Path segment, Span record, Span trailer, int textAt) {
    private static final int SEGMENT_HEADER = 1024;
    private static final int HEADER = 48;
    private static final short MAGIC = 0x5A17;
    private static final byte TRAILER = 4;

    record Span(int start, int end) {}

    /** The last entry of a partition that contains the text. An earlier one may be a proposal that failed. */
    static StoredEntry inPartition(Path data, String text) throws IOException {
        return last(data, text, false);
    }

    /** The last entry of the metadata that contains the text. */
    static StoredEntry inMetadata(Path data, String text) throws IOException {
        return last(data, text, true);
    }

    static void loseAllInMetadata(Path data, String text) throws IOException {
        for (StoredEntry entry : all(data, text, true)) {
            entry.losePayload();
        }
    }

    void flipBit() throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.seek(textAt);
            int was = file.read();
            file.seek(textAt);
            file.write(was ^ 1);
        }
    }

    void losePayload() throws IOException {
        zero(record.start() + HEADER, record.end());
    }

    /** Zeroes the record's header and the payload before the text. */
    void loseHeader() throws IOException {
        zero(record.start(), textAt);
    }

    /** Zeroes what a lost sector at the end of a write takes: the rest of the payload, and the trailer. */
    void loseEndOfWrite() throws IOException {
        zero(textAt, record.end());
        zero(trailer.start(), trailer.end());
    }

    private void zero(int from, int to) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.seek(from);
            file.write(new byte[to - from]);
        }
    }

    private static StoredEntry last(Path data, String text, boolean metadata) throws IOException {
        List<StoredEntry> found = all(data, text, metadata);
        return found.get(found.size() - 1);
    }

    private static List<StoredEntry> all(Path data, String text, boolean metadata) throws IOException {
        List<StoredEntry> found = new ArrayList<>();
        try (Stream<Path> files = Files.list(data.resolve("store/log"))) {
            for (Path segment : files.filter(file -> file.toString().endsWith(".log"))
                    .sorted()
                    .toList()) {
                search(segment, text, metadata, found);
            }
        }
        if (found.isEmpty()) {
            throw new AssertionError("no entry in " + data + " contains " + text);
        }
        return found;
    }

    /** Skips what is no record, such as earlier damage. */
    private static void search(Path segment, String text, boolean metadata, List<StoredEntry> found)
            throws IOException {
        ByteBuffer log = ByteBuffer.wrap(Files.readAllBytes(segment));
        Span match = null;
        int textAt = 0;
        for (int at = SEGMENT_HEADER; at + HEADER <= log.limit(); ) {
            int length = log.getInt(at + 4);
            if (log.getShort(at) != MAGIC || length < 0 || length > log.limit() - at - HEADER) {
                at += Long.BYTES;
                continue;
            }
            Span span = new Span(at, at + HEADER + length);
            if (log.get(at + 2) == TRAILER) {
                if (match != null) {
                    found.add(new StoredEntry(segment, match, span, textAt));
                }
                match = null;
            } else if (metadata == (log.getLong(at + 8) == 0)) {
                int index = new String(log.array(), at + HEADER, length, ISO_8859_1).indexOf(text);
                if (index >= 0) {
                    match = span;
                    textAt = at + HEADER + index;
                }
            }
            at = (span.end() + Long.BYTES - 1) & -Long.BYTES;
        }
    }
}
