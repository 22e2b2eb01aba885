package io.raftmq.rocketmq;

import static org.junit.jupiter.api.Assertions.assertAll;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Fails the test during which a node has failed, and closes the clusters that are still open after the last test. */
public final class BrokerExtension implements BeforeAllCallback, AfterEachCallback {
    static final List<Broker> OPEN = new CopyOnWriteArrayList<>();

    static {
        // On virtual time a run repeats the last one's names, so broadcasting consumers would find their old offsets.
        BrokerLayout.delete(ClientEnvironment.OFFSETS);
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        context.getRoot().getStore(ExtensionContext.Namespace.GLOBAL).getOrComputeIfAbsent(Cleanup.class);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        OPEN.forEach(Broker::assertNoFailure);
    }

    /** A JVM can hang in RocksDB's destructors if it exits while a node runs. */
    @SuppressWarnings("deprecation") // Spring Boot's version of JUnit does not close an AutoCloseable
    private static final class Cleanup implements ExtensionContext.Store.CloseableResource, AutoCloseable {
        @Override
        public void close() {
            assertAll(OPEN.stream().map(broker -> broker::close));
        }
    }
}
