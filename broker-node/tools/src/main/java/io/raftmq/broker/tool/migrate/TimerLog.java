package io.raftmq.broker.tool.migrate;

import java.util.Map;
import java.util.function.Consumer;

/** RocketMQ 5's timer topic, which holds timed messages, their recalls, and the checkpoints and acks of POP consumers. */
final class TimerLog {
    static final String REAL_TOPIC = "REAL_TOPIC";
    static final String DUE = "TIMER_OUT_MS";

    private static final String TOPIC = "rmq_sys_wheel_timer";

    private TimerLog() {}

    /** @param pending the broker has not delivered it yet */
    record Timer(SourceMessage message, Map<String, String> properties, boolean pending) {
        String topic() {
            return properties.getOrDefault(REAL_TOPIC, "");
        }
    }

    /** @throws IllegalStateException if the broker does not tell which timers are pending */
    static void scan(Source source, String broker, Consumer<Timer> visitor) {
        SourceQueue queue = new SourceQueue(broker, 0);
        if (source.end(TOPIC, queue) == 0) {
            return;
        }
        if (Boolean.parseBoolean(source.settings(broker).get("timerRocksDBEnable"))) {
            throw new IllegalStateException("broker " + broker + " keeps its timers in RocksDB");
        }
        Source.TimerProgress progress = source.timerProgress(broker);
        SourceReader.scan(source, TOPIC, queue, 0, message -> {
            Map<String, String> properties = message.properties();
            String due = properties.get(DUE);
            visitor.accept(new Timer(
                    message,
                    properties,
                    due != null
                            && (message.offset() >= progress.offset() || Long.parseLong(due) >= progress.timeMs())));
        });
    }
}
