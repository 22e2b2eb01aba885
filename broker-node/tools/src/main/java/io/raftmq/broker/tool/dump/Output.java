package io.raftmq.broker.tool.dump;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftmq.client.wire.Printable;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;

/** JSON lines for standard output; gaps and notes for standard error. */
final class Output {
    private final OutputStream out;
    private final PrintWriter err;
    private final boolean json;
    private long lines;
    private long gaps;
    private long room = Long.MAX_VALUE;

    /** @param json whether standard error gets JSON too */
    Output(OutputStream out, OutputStream err, boolean json) {
        this.out = new BufferedOutputStream(out, 1 << 16);
        this.err = new PrintWriter(err, true, UTF_8);
        this.json = json;
    }

    void limitTo(long bytes) {
        room = bytes;
    }

    /** Ends the dump, after a whole line, unless so many more bytes may be written. */
    void requireRoom(long bytes) {
        try {
            if (bytes > room) {
                flush();
                throw new IOException(
                        "its output needs at least " + bytes
                                + " more bytes, and the data directory's disk has room for " + room
                                + " before the node would delete messages early: write to another disk, select less, or raise --max-disk-percent");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void print(ObjectNode line) {
        byte[] bytes = Printable.line(line).getBytes(UTF_8);
        requireRoom(bytes.length + 1L);
        room -= bytes.length + 1L;
        try {
            out.write(bytes);
            out.write('\n');
            lines++;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Something that cannot be read. */
    void gap(String what) {
        gaps++;
        report("error", "GAP", "gap: ", what);
    }

    void note(String what) {
        report("note", "NOTE", "", what);
    }

    void failure(String what) {
        report("error", "FAILED", "", what);
    }

    private void report(String key, String code, String prefix, String message) {
        err.println(Printable.line(
                json
                        ? JsonNodeFactory.instance.objectNode().put(key, code).put("message", message)
                        : "raftmq: " + prefix + message));
    }

    void flush() throws IOException {
        out.flush();
    }

    long lines() {
        return lines;
    }

    long gaps() {
        return gaps;
    }
}
