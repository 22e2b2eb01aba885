package io.raftmq.broker.tool.migrate;

import io.raftmq.client.wire.MessageRecord;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/** A count and a checksum of messages in order. It covers all fields, with the source offset among the properties. */
final class Digest {
    private final CRC32C crc = new CRC32C();
    private long count;

    static int of(MessageRecord message) {
        Digest digest = new Digest();
        digest.add(message);
        return (int) digest.crc.getValue();
    }

    long count() {
        return count;
    }

    void add(MessageRecord message) {
        List<Object> fields = Arrays.asList(
                message.bornMs(),
                message.bornHost(),
                message.flag(),
                message.reconsumeTimes(),
                message.uniqueId(),
                message.tag(),
                message.keys(),
                message.messageGroup(),
                new TreeMap<>(message.properties()),
                message.body().length);
        crc.update(fields.toString().getBytes(StandardCharsets.UTF_8));
        crc.update(message.body());
        count++;
    }

    void addAll(Digest other) {
        crc.update(other.checksum().getBytes(StandardCharsets.UTF_8));
        count += other.count;
    }

    String checksum() {
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }
}
