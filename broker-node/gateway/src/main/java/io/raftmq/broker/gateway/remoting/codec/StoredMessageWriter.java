package io.raftmq.broker.gateway.remoting.codec;

import io.netty.util.NetUtil;
import io.raftmq.client.wire.BatchKind;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.ids.OffsetId;
import io.raftmq.client.wire.ids.ShortOffsetId;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/** Writes messages in the form that RocketMQ stores and delivers them. Bodies are never compressed. Thread-safe. */
public final class StoredMessageWriter {
    private static final int MAGIC = 0xDAA320A7;
    private static final int TRANSACTION_COMMITTED = 8;
    private static final int BORN_HOST_V6 = 16;
    private static final int STORE_HOST_V6 = 32;
    /** Everything but the two addresses, the body, the topic and the properties. */
    private static final int FIXED_BYTES = 83;

    private final InetSocketAddress broker;
    private final PropertyText.Fixed brokerProperties;
    private final Runnable propertyOmitted;
    private final ClientKind reader;

    /** Neighboring messages mostly have the same born host. The record is immutable, so a race only costs a parse. */
    private ParsedHost lastBorn = new ParsedHost(null, BornHost.parse(null));

    private record ParsedHost(@Nullable String text, BornHost host) {}

    /** @param broker this node's broker port, resolved; clients connect there to look a message up by its id */
    public StoredMessageWriter(InetSocketAddress broker, String cluster, Runnable propertyOmitted) {
        this(broker, brokerProperties(cluster), propertyOmitted, ClientKind.JAVA);
    }

    private StoredMessageWriter(
            InetSocketAddress broker,
            PropertyText.Fixed brokerProperties,
            Runnable propertyOmitted,
            ClientKind reader) {
        this.reader = reader;
        this.broker = broker;
        this.brokerProperties = brokerProperties;
        this.propertyOmitted = propertyOmitted;
    }

    /** Request-reply needs the first; clients trace only messages that have the other two. */
    private static PropertyText.Fixed brokerProperties(String cluster) {
        Map<String, String> properties = new LinkedHashMap<>();
        properties.put("CLUSTER", cluster);
        properties.put("MSG_REGION", "DefaultRegion");
        properties.put("TRACE_ON", "true");
        return new PropertyText.Fixed(properties);
    }

    /**
     * Where a message is.
     *
     * @param topic as the client names it
     * @param position its offset, or its held id
     */
    public record Place(String topic, long topicUid, int partition, long position, boolean held) {
        public OffsetId id() {
            return OffsetId.of(topicUid, partition, position, held);
        }
    }

    public InetSocketAddress broker() {
        return broker;
    }

    /** A writer of the form that such a client can read. */
    public StoredMessageWriter to(ClientKind kind) {
        return kind == reader ? this : new StoredMessageWriter(broker, brokerProperties, propertyOmitted, kind);
    }

    /** A writer that names another store host. */
    public StoredMessageWriter at(InetSocketAddress host) {
        return new StoredMessageWriter(host, brokerProperties, propertyOmitted, reader);
    }

    /** The offset message id that the client derives from a message that this writer wrote. */
    public String messageId(OffsetId id) {
        return OffsetId.messageId(readable(broker.getAddress().getAddress()), port(id), number(id));
    }

    private long number(OffsetId id) {
        return shortens(id) ? ShortOffsetId.of(id).number() : id.pack();
    }

    private int port(OffsetId id) {
        return broker.getPort() | (shortens(id) ? ShortOffsetId.of(id).overflow() << Short.SIZE : 0);
    }

    /** A held id reaches such a client only as text, in a send's result. */
    private boolean shortens(OffsetId id) {
        return reader == ClientKind.JAVASCRIPT && !id.held() && OffsetId.exceedsDouble(id.pack());
    }

    private byte[] readable(byte[] address) {
        return address.length == 4 || reader.readsIpv6() ? address : new byte[4];
    }

    public byte[] write(Place place, long storeTimeMs, MessageRecord message) {
        return write(place, storeTimeMs, message, Map.of());
    }

    /** @param added properties that are not stored with the message */
    public byte[] write(Place place, long storeTimeMs, MessageRecord message, Map<String, String> added) {
        Map<String, String> properties =
                MessageFields.toProperties(message, place.topicUid(), place.partition(), place.position());
        properties.putAll(added);
        return encode(place, storeTimeMs, message, properties, message.reconsumeTimes());
    }

    /** The receipt is the first property, so that it fits whatever the size of the others. */
    public byte[] writePopped(
            Place place, long storeTimeMs, MessageRecord message, String receipt, int reconsumeTimes) {
        Map<String, String> properties = new LinkedHashMap<>();
        properties.put(PopReceipt.PROPERTY, receipt);
        MessageFields.toProperties(message, place.topicUid(), place.partition(), place.position())
                .forEach(properties::putIfAbsent);
        return encode(place, storeTimeMs, message, properties, reconsumeTimes);
    }

    private byte[] encode(
            Place place, long storeTimeMs, MessageRecord message, Map<String, String> properties, int reconsumeTimes) {
        if (BatchKind.of(message) == BatchKind.HALF) {
            properties.put("REAL_TOPIC", place.topic());
            properties.put("REAL_QID", Integer.toString(place.partition()));
        }
        byte[] text = PropertyText.write(properties, brokerProperties, propertyOmitted);
        byte[] topic = topicName(place, message).getBytes(StandardCharsets.UTF_8);
        byte[] body = message.body();
        byte[] storeAddress = readable(broker.getAddress().getAddress());
        BornHost born = bornHost(message.bornHost());
        byte[] bornAddress = readable(born.address());
        OffsetId id = place.id();
        boolean committed = !place.held() && BatchKind.of(message) == BatchKind.HALF;
        CRC32 crc = new CRC32();
        crc.update(body);
        int size = FIXED_BYTES + bornAddress.length + storeAddress.length + body.length + topic.length + text.length;
        return ByteBuffer.allocate(size)
                .putInt(size)
                .putInt(MAGIC)
                .putInt((int) crc.getValue() & Integer.MAX_VALUE)
                .putInt(place.partition())
                .putInt(message.flag())
                .putLong(place.position())
                .putLong(number(id))
                .putInt((committed ? TRANSACTION_COMMITTED : 0)
                        | (bornAddress.length > 4 ? BORN_HOST_V6 : 0)
                        | (storeAddress.length > 4 ? STORE_HOST_V6 : 0))
                .putLong(message.bornMs())
                .put(bornAddress)
                .putInt(born.port())
                .putLong(storeTimeMs)
                .put(storeAddress)
                .putInt(port(id))
                .putInt(reconsumeTimes)
                .putLong(0)
                .putInt(body.length)
                .put(body)
                .put((byte) topic.length)
                .put(topic)
                .putShort((short) text.length)
                .put(text)
                .array();
    }

    private BornHost bornHost(@Nullable String text) {
        ParsedHost parsed = lastBorn;
        if (!Objects.equals(parsed.text(), text)) {
            parsed = new ParsedHost(text, BornHost.parse(text));
            lastBorn = parsed;
        }
        return parsed.host();
    }

    /** Clients read the length as a signed byte. A copy in a topic with a longer name is shown under its original's topic. */
    private static String topicName(Place place, MessageRecord message) {
        String name = place.topic();
        if (name.length() <= Byte.MAX_VALUE) {
            return name;
        }
        String original = message.properties().getOrDefault(MessageFields.RETRY_TOPIC, name);
        return original.getBytes(StandardCharsets.UTF_8).length <= Byte.MAX_VALUE
                ? original
                : name.substring(0, Byte.MAX_VALUE);
    }

    /** One body of several messages. */
    public static byte[] concat(List<byte[]> messages) {
        ByteBuffer all = ByteBuffer.allocate(
                messages.stream().mapToInt(message -> message.length).sum());
        messages.forEach(all::put);
        return all.array();
    }

    /** A stored born host is {@code address:port}, or a native producer's address or host name. Names are not resolved. */
    @SuppressWarnings("ArrayRecordComponent")
    private record BornHost(byte[] address, int port) {
        static BornHost parse(@Nullable String text) {
            if (text == null) {
                return new BornHost(new byte[4], 0);
            }
            int colon = text.lastIndexOf(':');
            byte[] address = colon < 0 ? null : NetUtil.createByteArrayFromIpAddressString(text.substring(0, colon));
            int port = address == null ? -1 : port(text.substring(colon + 1));
            if (address != null && port >= 0) {
                return new BornHost(address, port);
            }
            byte[] whole = NetUtil.createByteArrayFromIpAddressString(text);
            return new BornHost(whole == null ? new byte[4] : whole, 0);
        }

        private static int port(String text) {
            try {
                int port = Integer.parseInt(text);
                return port <= 0xFFFF ? port : -1;
            } catch (NumberFormatException e) {
                return -1;
            }
        }
    }
}
