package io.raftmq.client.wire.ids;

import java.util.HexFormat;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * What RocketMQ calls a commit log offset. Some requests name a message by it alone, so it packs the message's place into 63
 * bits: held (1), the low bits of the topic's uid (14), the partition (14), and the low bits of the offset or held id (34). It
 * needs no table and is the same on every node.
 *
 * @param held whether {@code positionBits} are of a held id, as for a timed or half message that was just sent
 */
public record OffsetId(boolean held, int topicBits, int partition, long positionBits) {
    private static final int POSITION_BITS = 34;
    private static final int FIELD_BITS = 14;
    public static final long POSITION_MASK = (1L << POSITION_BITS) - 1;
    private static final int FIELD_MASK = (1 << FIELD_BITS) - 1;
    private static final long HELD = 1L << 62;
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    public static OffsetId of(long topicUid, int partition, long position, boolean held) {
        return new OffsetId(held, (int) (topicUid & FIELD_MASK), partition, position & POSITION_MASK);
    }

    /** Reads an offset message id of either form; null for other text. */
    public static @Nullable OffsetId parse(String messageId) {
        int numberAt = messageId.length() - 2 * Long.BYTES;
        if (numberAt < 0 || !messageId.chars().allMatch(HexFormat::isHexDigit)) {
            return null;
        }
        long number = HexFormat.fromHexDigitsToLong(messageId, numberAt, messageId.length());
        int portAt = numberAt - 2 * Integer.BYTES;
        return portAt >= 0 && ShortOffsetId.isShort(number)
                ? new ShortOffsetId(number, HexFormat.fromHexDigits(messageId, portAt, numberAt) >>> Short.SIZE)
                        .expand()
                : unpack(number);
    }

    /** Whether the text has an address, a valid port and a number. A client's own message id has the same length. */
    public static boolean isWellFormed(String text) {
        if (!text.matches("\\p{XDigit}{32}|\\p{XDigit}{56}")) {
            return false;
        }
        int numberAt = text.length() - 2 * Long.BYTES;
        long number = HexFormat.fromHexDigitsToLong(text, numberAt, text.length());
        return ShortOffsetId.isShort(number) || (number >= 0 && text.startsWith("0000", numberAt - 2 * Integer.BYTES));
    }

    /** Whether a JavaScript client would round this number. */
    public static boolean exceedsDouble(long packed) {
        return packed >= ShortOffsetId.LIMIT;
    }

    /** Also reads the number of a {@link ShortOffsetId} that has no overflow. */
    public static OffsetId unpack(long packed) {
        if (ShortOffsetId.isShort(packed)) {
            return new ShortOffsetId(packed, 0).expand();
        }
        return new OffsetId(
                (packed & HELD) != 0,
                (int) (packed >>> (POSITION_BITS + FIELD_BITS)) & FIELD_MASK,
                (int) (packed >>> POSITION_BITS) & FIELD_MASK,
                packed & POSITION_MASK);
    }

    public long pack() {
        return (held ? HELD : 0)
                | (long) topicBits << (POSITION_BITS + FIELD_BITS)
                | (long) partition << POSITION_BITS
                | positionBits;
    }

    /** Uids are consecutive, so two topics match only if 16,384 others were created between them. */
    public boolean mayBeOf(long topicUid) {
        return (topicUid & FIELD_MASK) == topicBits;
    }

    /** The highest topic uid below {@code end} that has these low bits; not positive if there is none. */
    public long topicUid(long end) {
        long last = end - 1;
        return last - ((last - topicBits) & FIELD_MASK);
    }

    /** The highest position below {@code end} that has these low bits; negative if there is none. */
    public long position(long end) {
        long last = end - 1;
        return last - ((last - positionBits) & POSITION_MASK);
    }

    /** The positions in [start, end) that have these low bits, highest first. A long history can have several. */
    public List<Long> positions(long start, long end) {
        return LongStream.iterate(position(end), position -> position >= start, this::position)
                .boxed()
                .toList();
    }

    /** The offset message id: the broker's address and port, then the packed value, in hexadecimal. */
    public static String messageId(byte[] address, int port, long number) {
        return HEX.formatHex(address) + HEX.toHexDigits(port) + HEX.toHexDigits(number);
    }
}
