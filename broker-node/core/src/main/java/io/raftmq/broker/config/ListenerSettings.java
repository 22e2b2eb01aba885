package io.raftmq.broker.config;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads and checks the {@code listener.NAME.*} settings. Each has the type and range of a setting of the default listener. */
final class ListenerSettings {
    private static final String PREFIX = "listener.";
    private static final int MAX_LISTENERS = 8;
    private static final Map<Setting, String> SUFFIXES = new EnumMap<>(Map.ofEntries(
            Map.entry(Setting.LISTEN_HOST, "host"),
            Map.entry(Setting.CLIENT_PORT, "port"),
            Map.entry(Setting.ADVERTISED_HOST, "advertised.host"),
            Map.entry(Setting.ADVERTISED_PORT, "advertised.port"),
            Map.entry(Setting.CLIENT_TLS, "tls"),
            Map.entry(Setting.CLIENT_TLS_CERTIFICATE, "tls.certificate"),
            Map.entry(Setting.CLIENT_TLS_KEY, "tls.key"),
            Map.entry(Setting.CLIENT_TLS_AUTHORITY, "tls.authority"),
            Map.entry(Setting.CLIENT_TLS_CLIENT_CERTIFICATES, "tls.client-certificates"),
            Map.entry(Setting.ACCESS, "access"),
            Map.entry(Setting.ROCKETMQ_NAMESRV_PORT, "rocketmq.namesrv.port"),
            Map.entry(Setting.ROCKETMQ_NAMESRV_ADVERTISED_PORT, "rocketmq.namesrv.advertised-port"),
            Map.entry(Setting.ROCKETMQ_BROKER_PORT, "rocketmq.broker.port"),
            Map.entry(Setting.ROCKETMQ_BROKER_ADVERTISED_PORT, "rocketmq.broker.advertised-port")));

    private ListenerSettings() {}

    static String key(String name, Setting setting) {
        return PREFIX + name + "." + SUFFIXES.get(setting);
    }

    /** The setting that a listener's key stands for; empty for any other key. */
    static Optional<Setting> settingOf(String key) {
        String name = nameIn(key);
        return SUFFIXES.keySet().stream()
                .filter(setting -> key(name, setting).equals(key))
                .findFirst();
    }

    /** The listener that a key belongs to; empty if none. */
    static String nameIn(String key) {
        int end = key.indexOf('.', PREFIX.length());
        return key.startsWith(PREFIX) && end > 0 ? key.substring(PREFIX.length(), end) : "";
    }

    static List<String> keys(String name) {
        return SUFFIXES.keySet().stream().map(setting -> key(name, setting)).toList();
    }

    /** Call this after the default listener's settings have been read. */
    static Addresses read(SettingValues values, String listenHost, String advertisedHost) {
        List<String> names = values.names(Setting.LISTENERS).stream().sorted().toList();
        List<Listener> listeners = new ArrayList<>();
        if (names.size() > MAX_LISTENERS) {
            values.problem(Setting.LISTENERS, "names " + names.size() + " listeners; the limit is " + MAX_LISTENERS);
        } else {
            for (String name : names) {
                if (name.matches("[a-z][a-z0-9]{0,31}")) {
                    listeners.add(read(values, name, listenHost, advertisedHost));
                } else {
                    values.problem(
                            Setting.LISTENERS,
                            "'" + name
                                    + "' is not a name of 1 to 32 lowercase letters and digits that begins with a letter; set addresses with listener.NAME.port, or client.port for the default listener");
                }
            }
        }
        return new Addresses(
                values.integer(Setting.ADVERTISED_PORT),
                values.integer(Setting.ROCKETMQ_NAMESRV_ADVERTISED_PORT),
                values.integer(Setting.ROCKETMQ_BROKER_ADVERTISED_PORT),
                listeners);
    }

    private static Listener read(SettingValues node, String name, String listenHost, String advertisedHost) {
        Map<Setting, String> defaults = new EnumMap<>(Setting.class);
        for (Setting setting : SUFFIXES.keySet()) {
            defaults.put(
                    setting,
                    switch (setting) {
                        case LISTEN_HOST -> listenHost;
                        case CLIENT_PORT, ADVERTISED_HOST, ROCKETMQ_BROKER_PORT -> "";
                        case ADVERTISED_PORT,
                                ROCKETMQ_NAMESRV_PORT,
                                ROCKETMQ_NAMESRV_ADVERTISED_PORT,
                                ROCKETMQ_BROKER_ADVERTISED_PORT ->
                            setting.defaultText().orElseThrow();
                        default -> node.text(setting);
                    });
        }
        SettingValues values = node.ofListener(name, defaults);
        String host = values.host(Setting.LISTEN_HOST);
        String advertised = values.host(Setting.ADVERTISED_HOST);
        if (Hosts.isWildcard(advertised)) {
            values.problem(Setting.ADVERTISED_HOST, "must not be a wildcard address: clients cannot connect to it");
        } else if (advertised.isEmpty()) {
            advertised = host.equals(listenHost) || Hosts.isWildcard(host) ? advertisedHost : host;
        }
        int nameServerPort = values.integer(Setting.ROCKETMQ_NAMESRV_PORT);
        return new Listener(
                name,
                host,
                advertised,
                new Listener.Port(requiredPort(values, Setting.CLIENT_PORT), values.integer(Setting.ADVERTISED_PORT)),
                new Listener.Port(nameServerPort, values.integer(Setting.ROCKETMQ_NAMESRV_ADVERTISED_PORT)),
                new Listener.Port(
                        nameServerPort < 0
                                        && values.text(Setting.ROCKETMQ_BROKER_PORT)
                                                .isEmpty()
                                ? -1
                                : requiredPort(values, Setting.ROCKETMQ_BROKER_PORT),
                        values.integer(Setting.ROCKETMQ_BROKER_ADVERTISED_PORT)),
                BrokerConfig.ClientTls.read(values),
                values.oneOf(Setting.ACCESS, BrokerConfig.Access.MODES));
    }

    private static int requiredPort(SettingValues values, Setting setting) {
        if (values.text(setting).isEmpty()) {
            values.problem(setting, "is required");
            return 0;
        }
        return values.integer(setting);
    }

    /** Checks the named listeners against the rest of the configuration. */
    static void check(BrokerConfig config, SettingValues values) {
        List<Bound> bound = new ArrayList<>(ports(config.defaultListener()));
        bound.add(new Bound(Setting.RAFT_PORT.key(), config.listenHost(), config.raftPort()));
        bound.add(new Bound(Setting.HTTP_PORT.key(), config.listenHost(), config.httpPort()));
        for (Listener listener : config.addresses().named()) {
            for (Bound port : ports(listener)) {
                bound.stream()
                        .filter(port::conflictsWith)
                        .findFirst()
                        .ifPresent(other -> values.problem(port.key(), "must differ from " + other.key()));
                bound.add(port);
            }
            if (listener.servesRocketMq() && !config.rocketMq().isOn()) {
                values.problem(
                        listener.key(Setting.ROCKETMQ_NAMESRV_PORT),
                        "needs the gateway: set rocketmq.namesrv.port too");
            }
            if (!listener.access().equals("off") && config.access().mode().equals("off")) {
                values.problem(
                        listener.key(Setting.ACCESS),
                        "needs access=accept or access=require on every node, since nodes forward requests for its users");
            }
            checkTls(listener, values);
        }
    }

    private static void checkTls(Listener listener, SettingValues values) {
        BrokerConfig.ClientTls tls = listener.tls();
        if (tls.mode().equals("off")) {
            return;
        }
        String why = "is required when " + listener.key(Setting.CLIENT_TLS) + " is not off";
        if (tls.certificate().toString().isEmpty()) {
            values.problem(listener.key(Setting.CLIENT_TLS_CERTIFICATE), why);
        }
        if (tls.key().toString().isEmpty()) {
            values.problem(listener.key(Setting.CLIENT_TLS_KEY), why);
        }
        if (tls.clientCertificates() && tls.trusted() == null) {
            values.problem(
                    listener.key(Setting.CLIENT_TLS_AUTHORITY),
                    "is required when client certificates are: Java's default trust store would accept any publicly issued certificate");
        }
    }

    private static List<Bound> ports(Listener listener) {
        Bound client = new Bound(
                listener.key(Setting.CLIENT_PORT),
                listener.host(),
                listener.client().port());
        return listener.servesRocketMq()
                ? List.of(
                        client,
                        new Bound(
                                listener.key(Setting.ROCKETMQ_NAMESRV_PORT),
                                listener.host(),
                                listener.nameServer().port()),
                        new Bound(
                                listener.key(Setting.ROCKETMQ_BROKER_PORT),
                                listener.host(),
                                listener.broker().port()))
                : List.of(client);
    }

    private record Bound(String key, String host, int port) {
        boolean conflictsWith(Bound other) {
            return port > 0 && port == other.port && (covers(host, other.host) || covers(other.host, host));
        }

        private static boolean covers(String host, String other) {
            return host.equals(other) || host.equals("[::]") || (host.equals("0.0.0.0") && !other.startsWith("["));
        }
    }
}
