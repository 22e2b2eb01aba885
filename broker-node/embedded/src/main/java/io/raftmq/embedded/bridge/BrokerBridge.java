package io.raftmq.embedded.bridge;

import io.raftmq.broker.InProcessNode;
import io.raftmq.broker.StartException;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.config.ConfigException;
import io.raftmq.embedded.internal.Broker;
import io.raftmq.store.raft.SharedThreads;
import java.net.BindException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Implements {@link Broker} with the broker's classes. */
public final class BrokerBridge implements Broker {
    @Override
    public Node node(Map<String, String> settings) {
        try {
            return new Run(new InProcessNode(BrokerConfig.of(settings, Map.of())));
        } catch (ConfigException e) {
            throw new IllegalArgumentException("invalid RaftMQ settings: " + String.join("; ", e.problems()), e);
        }
    }

    @Override
    public void endIdleThreads() throws ReflectiveOperationException, InterruptedException {
        SharedThreads.endIdle();
    }

    private record Run(InProcessNode node) implements Node {
        @Override
        public void start() throws BindException, InterruptedException {
            try {
                node.start();
            } catch (StartException e) {
                if (e.exitCode() != StartException.PORT) {
                    throw new IllegalStateException(e.getMessage(), e);
                }
                BindException inUse = new BindException(e.getMessage());
                inUse.initCause(e);
                throw inUse;
            }
        }

        @Override
        public List<String> notReadyBecause() {
            return node.notReadyBecause();
        }

        @Override
        public Optional<Throwable> failure() {
            return node.failure();
        }

        @Override
        public void stop(boolean transferLeadership) {
            if (transferLeadership) {
                node.close();
            } else {
                node.abort();
            }
        }
    }
}
