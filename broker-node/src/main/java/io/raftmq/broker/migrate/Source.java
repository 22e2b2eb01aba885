package io.raftmq.broker.migrate;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.MessageFields;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.route.Routes;
import io.raftmq.client.FailureCode;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.cli.support.Migration;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** What the migration asks of a RocketMQ cluster. It reads only from masters, and changes nothing. Thread-safe. */
final class Source implements AutoCloseable {
    private static final int PULL_MESSAGE = 11;
    private static final int QUERY_CONSUMER_OFFSET = 14;
    private static final int GET_BROKER_RUNTIME_INFO = 28;
    private static final int GET_MAX_OFFSET = 30;
    private static final int GET_MIN_OFFSET = 31;
    private static final int GET_ALL_DELAY_OFFSET = 45;
    private static final int GET_ROUTEINFO_BY_TOPIC = 105;
    private static final int GET_BROKER_CLUSTER_INFO = 106;
    private static final int GET_ALL_SUBSCRIPTIONGROUP_CONFIG = 201;
    private static final int GET_CONSUMER_CONNECTION_LIST = 203;
    private static final int GET_ALL_TOPIC_LIST_FROM_NAMESERVER = 206;

    static final int DEFAULT_RETRIES = 16;
    private static final String SCHEDULE_TOPIC = "SCHEDULE_TOPIC_XXXX";
    private static final Pattern SYSTEM_TOPIC = Pattern.compile(
            "TBW102|SCHEDULE_TOPIC_XXXX|BenchmarkTest|SELF_TEST_TOPIC"
                    + "|OFFSET_MOVED_EVENT|TRANS_CHECK_MAX_TIME_TOPIC|DefaultHeartBeatSyncerTopic|CHECKPOINT_TOPIC|(RMQ_SYS|rmq_sys)_.*");
    private static final Pattern SYSTEM_GROUP = Pattern.compile(
            "TOOLS_CONSUMER|FILTERSRV_CONSUMER|SCHEDULE_CONSUMER"
                    + "|SELF_TEST_C_GROUP|__MONITOR_CONSUMER|CID_DefaultHeartBeatSyncerTopic|CID_ONS-HTTP-PROXY|CID_(ONSAPI|RMQ_SYS)_.*");
    /** RocketMQ's serializer writes numeric map keys without quotes. */
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES)
            .build();

    private final Migration.From from;
    private final RemotingClient client;
    private final Map<String, String> masters = new ConcurrentHashMap<>();

    /** @param unreadable queues that producers can write to, but nobody can read */
    record Route(List<SourceQueue> queues, int unreadable) {}

    /**
     * @param next the offset to pull next, in the broker's opinion
     * @param end the queue's end offset
     */
    record Pulled(List<SourceMessage> messages, long next, long end) {}

    Source(Migration.From from, Duration timeout) {
        from.nameServers().forEach(RemotingClient::parse);
        this.from = from;
        client = new RemotingClient(from.keys(), timeout);
    }

    /** The applications' topics, with their groups' retry and dead-letter topics. */
    SortedSet<String> topics() {
        Set<String> reserved = new HashSet<>();
        for (JsonNode broker : brokerTable()) {
            String cluster = broker.path("cluster").asText();
            reserved.addAll(List.of(broker.path("brokerName").asText(), cluster, cluster + "_REPLY_TOPIC"));
        }
        SortedSet<String> topics = new TreeSet<>();
        json(askNameServer(GET_ALL_TOPIC_LIST_FROM_NAMESERVER, Map.of()), "list the topics")
                .path("topicList")
                .forEach(name -> topics.add(name.asText()));
        topics.removeIf(name -> reserved.contains(name)
                || SYSTEM_TOPIC.matcher(name).matches()
                || SYSTEM_GROUP
                        .matcher(String.valueOf(TopicNames.groupOf(name)))
                        .matches());
        return topics;
    }

    Route route(String topic) {
        JsonNode route = json(askNameServer(GET_ROUTEINFO_BY_TOPIC, Map.of("topic", topic)), "route topic " + topic);
        route.path("brokerDatas").forEach(this::learnMaster);
        List<SourceQueue> queues = new ArrayList<>();
        int unreadable = 0;
        for (JsonNode data : route.path("queueDatas")) {
            String broker = data.path("brokerName").asText();
            int read = data.path("readQueueNums").asInt();
            if (read + (long) queues.size() > 10_000) {
                throw new MigrationException(
                        "topic " + topic + " has more than the 10,000 queues that a topic can have here");
            }
            for (int id = 0; id < read; id++) {
                queues.add(new SourceQueue(broker, id));
            }
            if (!broker.equals(Routes.SECOND_BROKER)) {
                unreadable += Math.max(0, data.path("writeQueueNums").asInt() - read);
            }
        }
        Collections.sort(queues);
        return new Route(queues, unreadable);
    }

    /** The applications' groups, each with its retry limit. */
    SortedMap<String, Integer> groups() {
        SortedMap<String, Integer> groups = new TreeMap<>();
        for (String broker : brokers()) {
            json(ask(broker, GET_ALL_SUBSCRIPTIONGROUP_CONFIG, Map.of()), "list the groups of " + broker)
                    .path("subscriptionGroupTable")
                    .forEach(group -> groups.merge(
                            group.path("groupName").asText(),
                            group.path("retryMaxTimes").asInt(DEFAULT_RETRIES),
                            Math::max));
        }
        groups.keySet().removeIf(name -> SYSTEM_GROUP.matcher(name).matches());
        return groups;
    }

    /** The client ids of the group's live consumers. */
    SortedSet<String> consumers(String group) {
        SortedSet<String> ids = new TreeSet<>();
        for (String broker : brokers()) {
            Command response = ask(broker, GET_CONSUMER_CONNECTION_LIST, Map.of("consumerGroup", group));
            if (response.code() != ResponseCode.CONSUMER_NOT_ONLINE) {
                json(response, "list the consumers of group " + group)
                        .path("connectionSet")
                        .forEach(connection ->
                                ids.add(connection.path("clientId").asText()));
            }
        }
        return ids;
    }

    long start(String topic, SourceQueue queue) {
        return bound(GET_MIN_OFFSET, topic, queue);
    }

    long end(String topic, SourceQueue queue) {
        return bound(GET_MAX_OFFSET, topic, queue);
    }

    private long bound(int code, String topic, SourceQueue queue) {
        Command response = ask(queue.broker(), code, fields(topic, queue));
        return Math.max(
                0,
                require(response, "read the offsets of " + topic + " " + queue).number("offset"));
    }

    /** The group's committed offset; -1 if it has none. */
    long offset(String group, String topic, SourceQueue queue) {
        Map<String, String> fields = fields(topic, queue);
        fields.put("consumerGroup", group);
        fields.put("setZeroIfNotFound", "false");
        Command response = ask(queue.broker(), QUERY_CONSUMER_OFFSET, fields);
        return response.code() == ResponseCode.QUERY_NOT_FOUND
                ? -1
                : require(response, "read the offset of group " + group + " in " + topic)
                        .number("offset");
    }

    /** Does not wait for messages. */
    Pulled pull(String topic, SourceQueue queue, long offset) {
        Map<String, String> fields = fields(topic, queue);
        fields.put("consumerGroup", from.pullGroup());
        fields.put("queueOffset", Long.toString(offset));
        fields.put("maxMsgNums", "256");
        fields.put("maxMsgBytes", Integer.toString(1 << 20));
        fields.put("sysFlag", "4"); // carries its subscription, and commits nothing
        fields.put("commitOffset", "0");
        fields.put("suspendTimeoutMillis", "0");
        fields.put("subscription", "*");
        fields.put("subVersion", "0");
        fields.put("expressionType", "TAG");
        Command response = ask(queue.broker(), PULL_MESSAGE, fields);
        List<SourceMessage> messages = switch (response.code()) {
            case ResponseCode.PULL_NOT_FOUND, ResponseCode.PULL_RETRY_IMMEDIATELY, ResponseCode.PULL_OFFSET_MOVED ->
                List.of();
            default ->
                SourceMessage.split(
                        require(response, "deliver " + topic + " " + queue).body());
        };
        long next = response.code() == ResponseCode.PULL_NOT_FOUND ? offset : response.number("nextBeginOffset");
        return new Pulled(messages, next, response.number("maxOffset"));
    }

    /** Delayed messages, timers and retries of all topics that are not due yet; null if a broker does not tell. */
    @Nullable
    Long waiting() {
        long waiting = 0;
        for (String broker : brokers()) {
            Command levels = ask(broker, GET_ALL_DELAY_OFFSET, Map.of());
            Command figures = ask(broker, GET_BROKER_RUNTIME_INFO, Map.of());
            if (levels.code() != ResponseCode.SUCCESS || figures.code() != ResponseCode.SUCCESS) {
                return null;
            }
            JsonNode delivered = json(levels, "count delayed messages").path("offsetTable");
            for (int level = 1; level <= MessageFields.MAX_LEVEL; level++) {
                long end = end(SCHEDULE_TOPIC, new SourceQueue(broker, level - 1));
                waiting += Math.max(
                        0, end - delivered.path(Integer.toString(level)).asLong());
            }
            waiting += json(figures, "count timers")
                    .path("table")
                    .path("timerCongestNum")
                    .asLong();
        }
        return waiting;
    }

    private static Map<String, String> fields(String topic, SourceQueue queue) {
        return new HashMap<>(Map.of("topic", topic, "queueId", Integer.toString(queue.id()), "bname", queue.broker()));
    }

    private List<String> brokers() {
        List<String> names = new ArrayList<>();
        brokerTable().forEach(broker -> names.add(broker.path("brokerName").asText()));
        return names;
    }

    private JsonNode brokerTable() {
        JsonNode table = json(askNameServer(GET_BROKER_CLUSTER_INFO, Map.of()), "list the brokers")
                .path("brokerAddrTable");
        table.forEach(this::learnMaster);
        return table;
    }

    private void learnMaster(JsonNode broker) {
        JsonNode master = broker.path("brokerAddrs").path("0");
        if (master.isTextual()) {
            masters.put(broker.path("brokerName").asText(), master.asText());
        }
    }

    private Command ask(String broker, int code, Map<String, String> fields) {
        if (!masters.containsKey(broker)) {
            brokerTable();
        }
        String address = masters.get(broker);
        if (address == null) {
            throw new RaftMqException(
                    FailureCode.NOT_READY, true, false, "RocketMQ's name server lists no master for broker " + broker);
        }
        try {
            return client.call(address, code, fields);
        } catch (RaftMqException e) {
            masters.remove(broker, address);
            throw e;
        }
    }

    private Command askNameServer(int code, Map<String, String> fields) {
        for (int i = 0; ; i++) {
            try {
                return client.call(from.nameServers().get(i), code, fields);
            } catch (RaftMqException e) {
                if (i == from.nameServers().size() - 1) {
                    throw e;
                }
            }
        }
    }

    private static Command require(Command response, String what) {
        if (response.code() != ResponseCode.SUCCESS) {
            throw new IllegalStateException("RocketMQ refused to " + what + " (code " + response.code() + "): "
                    + RefusedException.quote(String.valueOf(response.remark()))
                    + (response.code() == ResponseCode.NO_PERMISSION
                            ? "; check --access-key, --secret-key-file and the topic's read permission"
                            : ""));
        }
        return response;
    }

    private static JsonNode json(Command response, String what) {
        try {
            return JSON.readTree(require(response, what).body());
        } catch (IOException e) {
            throw new IllegalStateException("RocketMQ's response to the request to " + what + " is not valid JSON", e);
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
