package io.raftmq.broker.api;

import io.netty.util.concurrent.EventExecutor;
import io.raftmq.broker.access.Session;
import java.net.InetAddress;

/** The client behind a {@link Call}, whatever protocol it speaks. Each caller belongs to one event loop. */
public interface Caller {
    /** The address that the client connects from. */
    InetAddress address();

    /** The client's own address as text, also if another node has forwarded its request. */
    default String origin() {
        return address().getHostAddress();
    }

    /** Whether another node has forwarded the request on behalf of its client. */
    default boolean isForwarded() {
        return false;
    }

    /** Whether a response can still reach the client. */
    boolean isOpen();

    /** The same client, for a request that must be carried out even if it has disconnected. */
    default Caller detached() {
        return this;
    }

    /** Whether earlier responses have been sent, apart from what fits into the socket buffer. */
    boolean takesAnswers();

    /** Whether so many response bytes are waiting that no more should be copied into memory. */
    boolean isBehind();

    /** The client's authentication state. Owned by the caller's event loop. */
    Session session();

    EventExecutor loop();

    /** Runs a short task on the caller's event loop after a delay, which may be 0. */
    void later(int ms, Runnable task);

    /** Records the id that the client gave itself. Quotas apply to it. */
    void nameClient(String id);

    /** Records the name and version of the client's software, where they are kept. */
    default void nameSoftware(String software) {}

    /** The id that the client gave itself; empty if none. */
    String clientId();

    /** Records that the client is another node of the cluster. */
    void markFromNode();

    /** Whether the client is another node. A request that a node forwarded is not forwarded again. */
    boolean isFromNode();
}
