package io.raftmq.broker.api;

import io.netty.util.concurrent.EventExecutor;
import io.raftmq.broker.access.Principal;
import io.raftmq.broker.access.Session;
import java.net.InetAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The caller that a front end passes to {@link BrokerApi} for one of its clients, or for its own requests. */
public final class LocalCaller implements Caller {
    private final EventExecutor loop;
    private final InetAddress address;
    private final BooleanSupplier open;
    private final Session session;
    private volatile String clientId = "";

    /**
     * @param loop owns the caller and completes its calls
     * @param open whether the client is still connected; the long polls of a client that is gone are dropped
     * @param principal the user that the front end authenticated; null for an anonymous client
     */
    public LocalCaller(EventExecutor loop, InetAddress address, BooleanSupplier open, @Nullable Principal principal) {
        this.loop = loop;
        this.address = address;
        this.open = open;
        this.session = new Session();
        if (principal != null) {
            session.ended(principal);
        }
    }

    private LocalCaller(LocalCaller other) {
        this.loop = other.loop;
        this.address = other.address;
        this.open = () -> true;
        this.session = other.session;
        this.clientId = other.clientId;
    }

    @Override
    public Caller detached() {
        return new LocalCaller(this);
    }

    @Override
    public InetAddress address() {
        return address;
    }

    @Override
    public boolean isOpen() {
        return open.getAsBoolean();
    }

    @Override
    public boolean takesAnswers() {
        return true;
    }

    @Override
    public boolean isBehind() {
        return false;
    }

    @Override
    public Session session() {
        return session;
    }

    @Override
    public EventExecutor loop() {
        return loop;
    }

    @Override
    public void later(int ms, Runnable task) {
        if (ms == 0) {
            loop.execute(task);
        } else {
            var unused = loop.schedule(task, ms, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void nameClient(String id) {
        clientId = id;
    }

    @Override
    public String clientId() {
        return clientId;
    }

    @Override
    public void markFromNode() {
        throw new UnsupportedOperationException("a front end's client is not a node");
    }

    @Override
    public boolean isFromNode() {
        return false;
    }

    @Override
    public String toString() {
        return address.getHostAddress();
    }
}
