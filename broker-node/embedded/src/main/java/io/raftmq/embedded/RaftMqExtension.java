package io.raftmq.embedded;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Runs an {@link EmbeddedRaftMq} for JUnit 5 tests, and passes it to parameters of that type. With {@code @ExtendWith}
 * on the class, or {@code @RegisterExtension} on a static field, the class and its nested classes share one cluster.
 * On an instance field each test gets its own, unless the test instance's lifecycle is per class.
 */
public final class RaftMqExtension
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback, ParameterResolver {
    private final EmbeddedRaftMq.Builder options;
    private @Nullable EmbeddedRaftMq broker;
    /** The class or test that started the cluster, and whose end closes it. */
    private String owner = "";

    /** One node with the default settings. */
    public RaftMqExtension() {
        this(EmbeddedRaftMq.builder());
    }

    /** A cluster with these options. */
    public RaftMqExtension(EmbeddedRaftMq.Builder options) {
        this.options = options;
    }

    /**
     * Returns the running cluster.
     *
     * @throws IllegalStateException if JUnit has not started it yet, or has closed it
     */
    public synchronized EmbeddedRaftMq broker() {
        if (broker == null) {
            throw new IllegalStateException("RaftMQ is not running: register this extension with @RegisterExtension,"
                    + " and use it in a test or a lifecycle method, not in a field initializer");
        }
        return broker;
    }

    /** Returns the running cluster's {@link EmbeddedRaftMq#bootstrap} address. */
    public String bootstrap() {
        return broker().bootstrap();
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        start(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        start(context);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        close(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        close(context);
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == EmbeddedRaftMq.class;
    }

    @Override
    public EmbeddedRaftMq resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return start(context); // with a per-class lifecycle, the constructor runs before beforeAll
    }

    private synchronized EmbeddedRaftMq start(ExtensionContext context) {
        if (broker == null) {
            broker = options.start();
            owner = context.getUniqueId();
        }
        return broker;
    }

    private synchronized void close(ExtensionContext context) {
        EmbeddedRaftMq running = broker;
        if (running != null && owner.equals(context.getUniqueId())) {
            broker = null;
            running.close();
        }
    }
}
