package io.raftmq.broker.config;

/**
 * A set of ports for clients, with the address that clients are told to use.
 *
 * @param name empty for the default listener, which other nodes use too
 * @param host the address that its ports are bound to
 * @param nameServer its port is -1 if the listener serves no RocketMQ clients
 * @param access off, accept or require
 */
public record Listener(
        String name,
        String host,
        String advertisedHost,
        Port client,
        Port nameServer,
        Port broker,
        BrokerConfig.ClientTls tls,
        String access) {

    /** @param advertised 0 if it is the bound port */
    public record Port(int port, int advertised) {
        /** The port that clients connect to, given the one that was bound. */
        public int advertisedOr(int bound) {
            return advertised > 0 ? advertised : bound;
        }
    }

    public boolean isDefault() {
        return name.isEmpty();
    }

    public boolean servesRocketMq() {
        return nameServer.port() >= 0;
    }

    /** The key under which this listener has one of the default listener's settings. */
    public String key(Setting setting) {
        return isDefault() ? setting.key() : ListenerSettings.key(name, setting);
    }
}
