package io.raftmq.client;

/**
 * The service interface through which {@link RaftMqClient#connect} finds the implementation. Applications do not use
 * it.
 */
public interface ClientProvider {
    /** Creates a client with the given options. */
    RaftMqClient connect(ClientOptions options);
}
