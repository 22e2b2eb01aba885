package peers;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Keeps topics in memory, and delivers a whole topic to each receiver. Options, each the number of a message: lose= (is
 * acknowledged and not stored), refuse= (is stored, but its first send fails).
 */
public final class StoringDriver implements Driver {
    private static final Map<String, List<byte[]>> TOPICS = new ConcurrentHashMap<>();

    public StoringDriver(Map<String, String> options) {}

    @Override
    public Sender sender(String topic, Map<String, String> options) {
        AtomicBoolean refused = new AtomicBoolean();
        return new Sender() {
            @Override
            public void send(byte[] payload, Ack ack) {
                String number = String.valueOf(ByteBuffer.wrap(payload).getLong(Long.BYTES));
                if (!number.equals(options.get("lose"))) {
                    TOPICS.get(topic).add(payload);
                }
                boolean fails = number.equals(options.get("refuse")) && !refused.getAndSet(true);
                ack.done(fails ? new IllegalStateException("refused") : null);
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
        TOPICS.get(topic).forEach(sink::on);
        return () -> {};
    }

    @Override
    public void createTopic(String topic, int partitions) {
        TOPICS.put(topic, new CopyOnWriteArrayList<>());
    }

    @Override
    public void deleteTopic(String topic) {
        TOPICS.remove(topic);
    }

    @Override
    public int leaderNode(String topic) {
        return 0;
    }

    @Override
    public void close() {}
}
