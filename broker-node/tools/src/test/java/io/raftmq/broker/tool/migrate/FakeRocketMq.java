package io.raftmq.broker.tool.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.CommandCodec;
import io.raftmq.broker.gateway.remoting.codec.RequestSigner;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.DeflaterOutputStream;

/** A name server and the brokers {@code a} and {@code b} on one loopback port. It requires signed requests. */
public final class FakeRocketMq implements AutoCloseable {
    public static final String SECRET = "secret-of-rocketmq";
    public static final long BORN_MS = 1_700_000_000_000L;

    /** The groups with their live consumers. */
    public final Map<String, List<String>> groups = new ConcurrentHashMap<>();

    public final Set<String> down = ConcurrentHashMap.newKeySet();

    public final Map<String, String> settings = new ConcurrentHashMap<>();
    /** More fields of the route of {@code TOPIC@BROKER}, which replace the usual ones. */
    public final Map<String, String> routeFields = new ConcurrentHashMap<>();

    /** The attributes of topics and groups, as JSON fields. */
    public final Map<String, String> attributes = new ConcurrentHashMap<>();

    public final Set<String> inPopMode = ConcurrentHashMap.newKeySet();
    public final Set<Integer> refusedCodes = ConcurrentHashMap.newKeySet();
    public volatile String delayOffsets = "";
    /** Timers before this time have been delivered. */
    public volatile long timerTimeMs;

    public volatile boolean version4;

    /** What the last index query found. */
    private volatile byte[] indexed;

    private final Map<String, Map<SourceQueue, FakeQueue>> topics = new ConcurrentHashMap<>();
    private long commitLogEnd;
    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

    public static final class FakeQueue {
        public final Map<String, Long> offsets = new ConcurrentHashMap<>();
        public final Map<Long, byte[]> special = new ConcurrentHashMap<>();
        public volatile long start;
        public volatile long end;
        public volatile String padding = "";

        public FakeQueue range(long from, long to) {
            start = from;
            end = to;
            return this;
        }

        /** Appends a message; the properties are names and values in turn. */
        public FakeQueue add(String body, String... properties) {
            StringBuilder text = new StringBuilder();
            for (int i = 0; i < properties.length; i++) {
                text.append(properties[i]).append(i % 2 == 0 ? '\1' : '\2');
            }
            special.put(end, stored(end, body, text.toString(), false));
            return range(start, end + 1);
        }

        /** Unless it is special, a message's body is its offset. */
        byte[] at(long offset) {
            return special.getOrDefault(
                    offset, stored(offset, offset + padding, "UNIQ_KEY\1id" + offset + "\2", false));
        }
    }

    public FakeRocketMq() throws IOException {
        clear();
        daemon(() -> {
            while (true) {
                Socket socket = server.accept();
                daemon(() -> serve(socket));
            }
        });
    }

    public String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    public FakeQueue queue(String topic, String queue) {
        return topics.computeIfAbsent(topic, name -> new ConcurrentHashMap<>())
                .computeIfAbsent(SourceQueue.parse(queue), name -> new FakeQueue());
    }

    /** The index of a lite topic, which has its groups' offsets. */
    public FakeQueue liteQueue(String topic, String broker, String name) {
        return queue("%LMQ%$" + topic + "$" + name, broker + ":0");
    }

    public void addLite(String topic, String queue, String name, String body) {
        FakeQueue lite = liteQueue(topic, SourceQueue.parse(queue).broker(), name);
        FakeQueue parent =
                queue(topic, queue).add(body, "__LITE_TOPIC", name, "INNER_MULTI_QUEUE_OFFSET", "" + lite.end);
        ByteBuffer.wrap(parent.at(parent.end - 1)).putLong(28, commitLogEnd++);
        lite.range(0, lite.end + 1);
    }

    public void clear() {
        attributes.clear();
        settings.clear();
        settings.putAll(Map.of(
                "brokerClusterName",
                "c",
                "reviveQueueNum",
                "2",
                "messageDelayLevel",
                "1s 5s 10s 30s 1m 2m 3m 4m 5m 6m 7m 8m 9m 10m 20m 30m 1h 2h"));
        routeFields.clear();
        inPopMode.clear();
        refusedCodes.clear();
        delayOffsets = "";
        timerTimeMs = 0;
        version4 = false;
        topics.clear();
        groups.clear();
        down.clear();
    }

    public static byte[] stored(long offset, String text, String properties, boolean compressed) {
        byte[] body = text.getBytes(UTF_8);
        if (compressed) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            try (var zlib = new DeflaterOutputStream(out)) {
                zlib.write(body);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            body = out.toByteArray();
        }
        CRC32 crc = new CRC32();
        crc.update(body);
        byte[] tail = properties.getBytes(UTF_8);
        ByteBuffer out = ByteBuffer.allocate(92 + body.length + tail.length);
        out.putInt(out.capacity()).putInt(0xDAA320A7).putInt((int) crc.getValue() & Integer.MAX_VALUE);
        out.putInt(0).putInt(7).putLong(offset).putLong(0xABC).putInt(compressed ? 0x301 : 0);
        out.putLong(BORN_MS)
                .putInt(0x7F000009)
                .putInt(4711)
                .putLong(BORN_MS + 1)
                .putInt(0x7F000001)
                .putInt(1);
        out.putInt(2).putLong(0).putInt(body.length).put(body).put((byte) 1).put((byte) 't');
        return out.putShort((short) tail.length).put(tail).array();
    }

    private Void serve(Socket socket) throws IOException {
        try (socket) {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            while (true) {
                int length = in.readInt();
                byte[] frame = ByteBuffer.allocate(4 + length).putInt(length).array();
                in.readFully(frame, 4, length);
                socket.getOutputStream().write(CommandCodec.encode(respond(CommandCodec.decode(frame))));
            }
        }
    }

    private Command respond(Command request) {
        if (!new RequestSigner(SECRET.getBytes(UTF_8)).verifies(request) || refusedCodes.contains(request.code())) {
            return request.response(16).withRemark("bad signature");
        }
        String group = request.text("consumerGroup", "");
        return switch (request.code()) {
            case 106 -> json(request, "{'brokerAddrTable':{%s}}", each(brokers(), name -> name + ":" + broker(name)));
            case 206 ->
                json(
                        request,
                        "{'topicList':['TBW102','c','%%RETRY%%TOOLS_CONSUMER',%s]}",
                        each(
                                topics.keySet().stream()
                                        .filter(name -> !name.startsWith("%LMQ%"))
                                        .toList(),
                                name -> "'" + name + "'"));
            case 105 ->
                json(
                        request,
                        "{'brokerDatas':[%s],'queueDatas':[%s]}",
                        each(brokers(), this::broker),
                        each(brokers(), name -> queues(request.text("topic"), name)));
            case 201 ->
                json(
                        request,
                        "{'subscriptionGroupTable':{%s}}",
                        each(
                                groups.keySet(),
                                name -> name + ":{'groupName':'" + name + "','retryMaxTimes':4,'consumeEnable':"
                                        + !name.equals("disabled")
                                        + ",'attributes':{" + attributes.getOrDefault(name, "") + "}}"));
            case 203 ->
                groups.get(group).isEmpty()
                        ? request.response(206)
                        : json(
                                request,
                                "{'connectionSet':[%s]}",
                                each(groups.get(group), id -> "{'clientId':'" + id + "'}"));
            case 30 -> offset(request, queue(request).end);
            case 31 -> offset(request, queue(request).start);
            case 14 -> offset(request, queue(request).offsets.getOrDefault(group, version4 ? Long.valueOf(0) : null));
            case 11 ->
                version4 && request.text("topic").contains("_OP_HALF_")
                        ? request.response(17)
                        : request.text("topic").startsWith("SCHEDULE") && request.number("queueId") >= 18
                                ? request.response(1).withRemark("queueId[18] is illegal")
                                : pull(request, queue(request), request.number("queueOffset"));
            case 321 -> {
                indexed = queue(request).at(request.number("index"));
                yield json(request, "{'queueData':[{'physicOffset':1}]}");
            }
            case 33 -> request.success().withBody(indexed);
            case 26 ->
                json(
                        request,
                        "%s",
                        each(settings.keySet(), key -> key + "=" + settings.get(key))
                                .replace(',', '\n'));
            case 351 ->
                request.text("topic").equals("attributed")
                        ? json(request, "{'order':true,'attributes':{'message.type':'FIFO','reserve.time':'240'}}")
                        : attributes.containsKey(request.text("topic"))
                                ? json(request, "{'attributes':{%s}}", attributes.get(request.text("topic")))
                                : request.response(3);
            case 28 -> json(request, "{'table':{}}");
            case 43 -> json(request, "{'offsetTable':{%s}}", offsetTable(request.text("bname")));
            case 45 -> json(request, "{'offsetTable':{%s}}", delayOffsets);
            case 60 ->
                request.success()
                        .withBody(ByteBuffer.allocate(56)
                                .putLong(0, timerTimeMs)
                                .putLong(16, Long.MAX_VALUE)
                                .array());
            case 402 ->
                version4
                        ? request.response(3)
                        : json(
                                request,
                                "{'messageRequestModeMap':{'orders':{%s}}}",
                                each(inPopMode, name -> name + ":{'mode':'POP'}"));
            default -> request.response(3);
        };
    }

    private static Command pull(Command request, FakeQueue queue, long offset) {
        long end = queue.end;
        boolean moved = offset < queue.start || offset > end;
        long next =
                offset < queue.start ? queue.start : Math.min(end, offset + Math.min(32, request.number("maxMsgNums")));
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        for (long at = offset; !moved && at < next; at++) {
            body.writeBytes(queue.at(at));
            if (body.size() > 256 << 10) {
                next = at + 1;
            }
        }
        return request.response(moved ? 21 : offset == end ? 19 : 0)
                .withFields(Map.of("nextBeginOffset", "" + next, "maxOffset", "" + end))
                .withBody(body.toByteArray());
    }

    private FakeQueue queue(Command request) {
        return topics.getOrDefault(request.text("topic"), Map.of())
                .getOrDefault(
                        SourceQueue.parse(request.text("bname") + ":" + request.text("queueId")), new FakeQueue());
    }

    private String offsetTable(String broker) {
        Map<String, String> table = new TreeMap<>();
        topics.forEach((topic, queues) -> queues.forEach((id, queue) -> {
            if (id.broker().equals(broker)) {
                queue.offsets.forEach((group, offset) ->
                        table.merge(topic + "@" + group, id.id() + ":" + offset, (one, other) -> one + "," + other));
            }
        }));
        return each(table.keySet(), key -> "'" + key + "':{" + table.get(key) + "}");
    }

    private List<String> brokers() {
        return Stream.of("b", "a").filter(name -> !down.contains(name)).toList();
    }

    private String broker(String name) {
        return "{'brokerName':'" + name + "','cluster':'c','brokerAddrs':{0:'" + address() + "'}}";
    }

    private String queues(String topic, String broker) {
        long count = topics.get(topic).keySet().stream()
                .filter(queue -> queue.broker().equals(broker))
                .count();
        return "{'brokerName':'" + broker + "','readQueueNums':" + count + ",'writeQueueNums':" + count + ",'perm':6"
                + routeFields.getOrDefault(topic + "@" + broker, "") + "}";
    }

    private static String each(Collection<String> names, Function<String, String> text) {
        return String.join(",", names.stream().map(text).toList());
    }

    private static Command json(Command request, String format, Object... parts) {
        return request.success()
                .withBody(format.formatted(parts).replace('\'', '"').getBytes(UTF_8));
    }

    private static Command offset(Command request, Long offset) {
        return offset == null ? request.response(22) : request.success().withFields(Map.of("offset", "" + offset));
    }

    /** The task ends with an exception when its socket closes. */
    private static void daemon(Callable<Void> task) {
        Thread thread = new Thread(new FutureTask<>(task), "fake-rocketmq");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
