package io.raftmq.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * How a client reaches its cluster. Immutable.
 *
 * @param bootstrap {@code host:port} of nodes to ask first, at least one
 * @param tls how connections are made with TLS; default: they are made without
 * @param clientId names this client in the brokers' logs, at most 255 bytes; default: made up at random
 * @param connectTimeout for one TCP connection, and once more for its TLS handshake; default 3 s
 * @param requestTimeout for one request to one broker, on top of the time a long poll asked for; default 10 s
 * @param adminTimeout for one call of {@link Admin} with all its retries; default 30 s
 * @param heartbeatInterval a silent connection is asked for a sign of life after this time; default 1 s
 * @param silenceTimeout a connection on which something is awaited and nothing arrives for this long is closed; default
 *     4 s
 * @param metadataMaxAge routes are refreshed at least this often while they are used; default 60 s. A stale route heals
 *     from the broker's answer at once, whatever this is
 * @param maxInFlightRequests per connection; more are refused with {@link FailureCode#BUSY}; default 4,096. The client's simple
 *     consumers together watch up to a quarter as many partitions, and ask the others every 200 ms
 * @param callbackThreads threads that complete futures and run what is chained to them; default 1, which keeps the
 *     completions of one partition in order. The client's blocking methods may be called there; but who waits there for another
 *     of its futures may wait for ever
 * @param credentials who the client is, for clusters that ask; default: null, nobody
 * @param waitForTopics whether push, simple and stream consumers may start before their topics exist even though the cluster
 *     does not create topics automatically; default false, and they fail with {@link FailureCode#UNKNOWN_TOPIC}
 */
public record ClientOptions(
        List<String> bootstrap,
        Optional<TlsOptions> tls,
        String clientId,
        Duration connectTimeout,
        Duration requestTimeout,
        Duration adminTimeout,
        Duration heartbeatInterval,
        Duration silenceTimeout,
        Duration metadataMaxAge,
        int maxInFlightRequests,
        int callbackThreads,
        @Nullable Credentials credentials,
        boolean waitForTopics) {

    /** Options that do not wait for topics. */
    public ClientOptions(
            List<String> bootstrap,
            Optional<TlsOptions> tls,
            String clientId,
            Duration connectTimeout,
            Duration requestTimeout,
            Duration adminTimeout,
            Duration heartbeatInterval,
            Duration silenceTimeout,
            Duration metadataMaxAge,
            int maxInFlightRequests,
            int callbackThreads,
            @Nullable Credentials credentials) {
        this(
                bootstrap,
                tls,
                clientId,
                connectTimeout,
                requestTimeout,
                adminTimeout,
                heartbeatInterval,
                silenceTimeout,
                metadataMaxAge,
                maxInFlightRequests,
                callbackThreads,
                credentials,
                false);
    }

    public ClientOptions {
        bootstrap = List.copyOf(bootstrap);
        Checks.require(!bootstrap.isEmpty(), "bootstrap must name at least one node");
        bootstrap.forEach(Checks::hostAndPort);
        Checks.require(
                !Checks.notNull(clientId, "clientId").isEmpty() && clientId.length() <= 255,
                "clientId must have 1 to 255 characters");
        Checks.positive(connectTimeout, "connectTimeout");
        Checks.positive(requestTimeout, "requestTimeout");
        Checks.positive(adminTimeout, "adminTimeout");
        Checks.positive(heartbeatInterval, "heartbeatInterval");
        Checks.require(
                silenceTimeout.compareTo(heartbeatInterval) > 0,
                "silenceTimeout must be longer than heartbeatInterval");
        Checks.positive(metadataMaxAge, "metadataMaxAge");
        Checks.positive(maxInFlightRequests, "maxInFlightRequests");
        Checks.positive(callbackThreads, "callbackThreads");
    }

    /**
     * Begins with the defaults.
     *
     * @param bootstrap {@code host:port,...}
     */
    public static Builder builder(String bootstrap) {
        return new Builder(List.of(bootstrap.trim().split("\\s*,\\s*")));
    }

    /** Collects options; not thread-safe. */
    public static final class Builder {
        private final List<String> bootstrap;
        private Optional<TlsOptions> tls = Optional.empty();
        private String clientId = "client-" + UUID.randomUUID();
        private Duration connectTimeout = Duration.ofSeconds(3);
        private Duration requestTimeout = Duration.ofSeconds(10);
        private Duration adminTimeout = Duration.ofSeconds(30);
        private Duration heartbeatInterval = Duration.ofSeconds(1);
        private Duration silenceTimeout = Duration.ofSeconds(4);
        private Duration metadataMaxAge = Duration.ofSeconds(60);
        private int maxInFlightRequests = 4_096;
        private int callbackThreads = 1;
        private @Nullable Credentials credentials;
        private boolean waitForTopics;

        private Builder(List<String> bootstrap) {
            this.bootstrap = bootstrap;
        }

        public Builder tls(TlsOptions value) {
            tls = Optional.of(value);
            return this;
        }

        public Builder clientId(String value) {
            clientId = value;
            return this;
        }

        public Builder connectTimeout(Duration value) {
            connectTimeout = value;
            return this;
        }

        public Builder requestTimeout(Duration value) {
            requestTimeout = value;
            return this;
        }

        public Builder adminTimeout(Duration value) {
            adminTimeout = value;
            return this;
        }

        public Builder heartbeatInterval(Duration value) {
            heartbeatInterval = value;
            return this;
        }

        public Builder silenceTimeout(Duration value) {
            silenceTimeout = value;
            return this;
        }

        public Builder metadataMaxAge(Duration value) {
            metadataMaxAge = value;
            return this;
        }

        public Builder maxInFlightRequests(int value) {
            maxInFlightRequests = value;
            return this;
        }

        public Builder callbackThreads(int value) {
            callbackThreads = value;
            return this;
        }

        public Builder waitForTopics(boolean value) {
            waitForTopics = value;
            return this;
        }

        /** Who the client is. The password is copied, and never sent: what goes over the wire proves that it is known. */
        public Builder credentials(String user, char[] password) {
            credentials = new Credentials(user, password);
            return this;
        }

        /**
         * The result.
         *
         * @throws IllegalArgumentException if a value is out of its range; the message says which
         */
        public ClientOptions build() {
            return new ClientOptions(
                    bootstrap,
                    tls,
                    clientId,
                    connectTimeout,
                    requestTimeout,
                    adminTimeout,
                    heartbeatInterval,
                    silenceTimeout,
                    metadataMaxAge,
                    maxInFlightRequests,
                    callbackThreads,
                    credentials,
                    waitForTopics);
        }
    }
}
