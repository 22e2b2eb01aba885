package io.raftmq.client.wire.ids;

import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Ids for RocketMQ clients of native messages that have none. Both gateways give a message the same one. */
public final class MessageIds {
    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    /** Tools first try any id as an offset id and connect to the port in its bytes 4 to 7. This bit makes the port invalid. */
    private static final long NO_PORT = 1L << 31;

    private MessageIds() {}

    /** In hex: 8 bytes topic uid, 2 partition, 6 offset. */
    public static String ofPlace(long topicUid, int partition, long offset) {
        return prefix(topicUid) + HEX.toHexDigits((short) partition) + HEX.toHexDigits(offset, 12);
    }

    /** The place that such an id names in a topic; null for any other text. */
    public static @Nullable OffsetId place(String id, long topicUid) {
        if (id.length() != 32 || !id.startsWith(prefix(topicUid)) || !id.chars().allMatch(HexFormat::isHexDigit)) {
            return null;
        }
        return OffsetId.of(topicUid, HexFormat.fromHexDigits(id, 16, 20), offset(id), false);
    }

    /** The whole offset in an id that has a {@link #place}. */
    public static long offset(String id) {
        return HexFormat.fromHexDigitsToLong(id, 20, 32);
    }

    /** What all such ids of a topic begin with. */
    public static String prefix(long topicUid) {
        return HEX.toHexDigits(topicUid ^ NO_PORT);
    }
}
