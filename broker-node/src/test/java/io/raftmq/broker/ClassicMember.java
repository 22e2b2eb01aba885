package io.raftmq.broker;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.CommandCodec;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A RocketMQ push consumer of queue 0, request by request, on one connection. */
final class ClassicMember implements AutoCloseable {
    /** The requests that the node has sent. */
    final List<Command> pushed = new ArrayList<>();

    /** The body of its responses to the node. */
    String runningInfo = "";

    private final Socket socket;
    private final String id;
    private final String group;
    private final String topic;
    private int opaque;

    ClassicMember(BrokerNode node, String id, String group, String topic) throws IOException {
        String address = node.rocketMq().brokerAddress();
        this.socket = new Socket("127.0.0.1", Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)));
        this.id = id;
        this.group = group;
        this.topic = topic;
        socket.setSoTimeout(60_000);
    }

    ClassicMember join() throws IOException {
        return join("CONSUME_PASSIVELY");
    }

    ClassicMember join(String consumeType) throws IOException {
        ask(
                34,
                Map.of(),
                "{'clientID':'%s','consumerDataSet':[{'groupName':'%s','consumeType':'%s','subscriptionDataSet':[{'topic':'%s'}]}]}"
                        .formatted(id, group, consumeType, topic));
        return this;
    }

    void leave() throws IOException {
        ask(35, Map.of("clientID", id), "");
    }

    /** Repeats the request while the queue has no leader. */
    boolean lock(String brokerName) throws Exception {
        Command[] response = new Command[1];
        Nodes.await("a leader decides on the lock", () -> {
            response[0] = ask(41, Map.of(), queue(brokerName));
            return response[0].code() == 0;
        });
        return new String(response[0].body(), UTF_8).contains('"' + brokerName + '"');
    }

    Command tryLock() throws IOException {
        return ask(41, Map.of(), queue("raftmq"));
    }

    void unlockOneWay() throws IOException {
        send(42, Map.of(), queue("raftmq"), true);
    }

    void commitOneWay(long offset) throws IOException {
        send(15, Map.of("commitOffset", "" + offset), "", true);
    }

    long committed() throws IOException {
        return ask(14, Map.of(), "").number("offset");
    }

    void beginPull(long offset, int waitMs) throws IOException {
        send(
                11,
                Map.of(
                        "queueOffset",
                        "" + offset,
                        "maxMsgNums",
                        "32",
                        "sysFlag",
                        "2",
                        "suspendTimeoutMillis",
                        "" + waitMs),
                "",
                false);
    }

    Command pull(long offset) throws IOException {
        beginPull(offset, 0);
        return response();
    }

    Command ask(int code, Map<String, String> fields, String json) throws IOException {
        send(code, fields, json, false);
        return response();
    }

    /** The response to the last request. */
    Command response() throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        while (true) {
            int length = in.readInt();
            Command command = CommandCodec.decode(ByteBuffer.allocate(4 + length)
                    .putInt(length)
                    .put(in.readNBytes(length))
                    .array());
            if (!command.isResponse()) {
                pushed.add(command);
                if (!command.isOneWay()) {
                    byte[] body = runningInfo.replace('\'', '"').getBytes(UTF_8);
                    socket.getOutputStream()
                            .write(CommandCodec.encode(command.success().withBody(body)));
                }
            } else if (command.opaque() == opaque) {
                return command;
            }
        }
    }

    /** How often it was told to rebalance so far. */
    int notices() throws IOException {
        return received(40);
    }

    /** How many requests with that code it has got so far. */
    int received(int code) throws IOException {
        ask(38, Map.of(), "");
        return (int) pushed.stream().filter(request -> request.code() == code).count();
    }

    private String queue(String brokerName) {
        return "{'clientId':'%s','consumerGroup':'%s','mqSet':[{'brokerName':'%s','queueId':0,'topic':'%s'}]}"
                .formatted(id, group, brokerName, topic);
    }

    private void send(int code, Map<String, String> more, String json, boolean oneWay) throws IOException {
        Map<String, String> fields = new HashMap<>(Map.of("consumerGroup", group, "topic", topic, "queueId", "0"));
        fields.putAll(more);
        Command request =
                Command.request(code, fields).withBody(json.replace('\'', '"').getBytes(UTF_8));
        socket.getOutputStream().write(CommandCodec.encode(request.numbered(++opaque, oneWay)));
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
