package io.raftmq.rocketmq.grpc;

import io.raftmq.simulation.Simulation;
import java.time.Duration;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientConfigurationBuilder;
import org.apache.rocketmq.client.producer.DefaultMQProducer;

/** Configures RocketMQ's clients. On virtual time they keep their default timeouts, which on real time would test the host's speed. */
public final class ClientSettings {
    private static final int REAL_TIME_TIMEOUT_MS = 30_000;

    private ClientSettings() {}

    /** Returns a builder with TLS disabled. */
    public static ClientConfigurationBuilder grpc(String endpoints) {
        var builder = ClientConfiguration.newBuilder().setEndpoints(endpoints).enableSsl(false);
        return Simulation.isActive() ? builder : builder.setRequestTimeout(Duration.ofMillis(REAL_TIME_TIMEOUT_MS));
    }

    public static void configure(ClientConfig classic, String nameServers) {
        classic.setNamesrvAddr(nameServers);
        if (classic instanceof DefaultMQProducer producer) {
            // Batching is off, but its two threads would still wake every 5 ms.
            producer.batchMaxDelayMs(50);
        }
        if (!Simulation.isActive()) {
            classic.setMqClientApiTimeout(REAL_TIME_TIMEOUT_MS);
            if (classic instanceof DefaultMQProducer producer) {
                producer.setSendMsgTimeout(REAL_TIME_TIMEOUT_MS);
            }
        }
    }
}
