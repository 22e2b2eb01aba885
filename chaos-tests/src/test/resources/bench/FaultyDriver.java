package peers;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/**
 * No broker: hands what is sent to the receiver and acknowledges it. Options, each the number of a measured message: lose= (is
 * acknowledged and never received), repeat= (received twice), refuse= (fails), ignore= (is never answered).
 */
public final class FaultyDriver implements Driver {
    private final Map<String, String> faults;
    private volatile Sink sink = payload -> {};

    public FaultyDriver(Map<String, String> options) {
        faults = options;
    }

    @Override
    public Sender sender(String topic, Map<String, String> options) {
        return new Sender() {
            @Override
            public void send(byte[] payload, Ack ack) {
                String number = String.valueOf(ByteBuffer.wrap(payload).getLong(Long.BYTES));
                if (number.equals(faults.get("ignore"))) return;
                if (number.equals(faults.get("refuse"))) throw new IllegalStateException("refused");
                if (!number.equals(faults.get("lose"))) sink.on(payload);
                if (number.equals(faults.get("repeat"))) sink.on(payload);
                ack.done(null);
            }

            @Override
            public void sendTo(int partition, byte[] payload, Ack ack) {
                send(payload, ack);
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public Receiver receiver(String topic, Map<String, String> options, Sink sink) {
        this.sink = sink;
        return () -> {};
    }

    @Override
    public TopicsSender sender(List<String> topics, Map<String, String> options) {
        return new TopicsSender((topic, queue, payload) -> sender(topic, options).sendAndWait(payload), () -> {});
    }

    /** Also delivers a message of an earlier turn that has the lost one's number. */
    @Override
    public Receiver subscribe(List<String> topics, Map<String, String> options, Sink group) {
        group.on(Bench.payload(64, 0, Long.parseLong(faults.getOrDefault("lose", "0"))));
        sink = group;
        return () -> {};
    }

    @Override
    public void createTopic(String topic, int partitions) {}

    @Override
    public void deleteTopic(String topic) {}

    @Override
    public int leaderNode(String topic) {
        return 0;
    }

    @Override
    public void close() {}
}
