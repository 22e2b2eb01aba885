package io.raftmq.client.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftmq.client.MessageView;
import io.raftmq.client.ops.json.Json;
import io.raftmq.client.ops.json.MessageJson;
import io.raftmq.client.wire.Printable;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/** Prints consumed messages. Buffered. */
final class ConsumeOutput {
    enum Format {
        BODY,
        META,
        JSON
    }

    private final OutputStream out;
    private final Format format;

    ConsumeOutput(OutputStream out, Format format) {
        this.out = new BufferedOutputStream(out, 1 << 16);
        this.format = format;
    }

    void write(MessageView message) throws IOException {
        if (format == Format.META) {
            out.write((Printable.line(metadata(message)) + "\n").getBytes(UTF_8));
        }
        out.write(
                format == Format.JSON
                        ? Json.text(MessageJson.MESSAGE.json(message)).getBytes(UTF_8)
                        : message.body());
        out.write('\n');
    }

    void flush() throws IOException {
        out.flush();
    }

    private static String metadata(MessageView message) {
        return "# id=" + message.id() + " partition=" + message.partition() + " offset=" + message.offset() + " stored="
                + message.storeTime()
                + (message.tag() == null ? "" : " tag=" + message.tag())
                + (message.keys().isEmpty() ? "" : " keys=" + message.keys())
                + (message.uniqueId() == null ? "" : " unique-id=" + message.uniqueId())
                + (message.messageGroup() == null ? "" : " message-group=" + message.messageGroup())
                + (message.attempt() > 1 ? " attempt=" + message.attempt() : "")
                + (message.properties().isEmpty() ? "" : " properties=" + message.properties())
                + " bytes=" + message.body().length;
    }
}
