package io.raftmq.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Options for connecting to a cluster. Immutable.
 *
 * @param bootstrap the {@code host:port} addresses of the nodes to contact first; at least one
 * @param tls the TLS settings; by default connections are plaintext
 * @param clientId the client's name in broker logs and quotas, 1 to 255 characters; random by default
 * @param connectTimeout the time limit for a TCP connect, and separately for its TLS handshake; default 3 s
 * @param requestTimeout the time limit for one request to one broker, in addition to any long-poll wait; default 10 s
 * @param adminTimeout the time limit for one {@link Admin} call, including retries; default 30 s
 * @param heartbeatInterval how long a connection may be silent before a heartbeat is sent; default 1 s
 * @param silenceTimeout how long a connection with pending requests may receive nothing before it is closed; longer
 *     than {@code heartbeatInterval}; default 4 s
 * @param metadataMaxAge the longest time between refreshes of a route in use; default 60 s. A route that a broker
 *     reports as stale is corrected at once
 * @param maxInFlightRequests the limit per connection, beyond which requests fail with {@link FailureCode#BUSY};
 *     default 4,096. The client's simple consumers together long-poll up to a quarter as many partitions, and poll the
 *     rest every 200 ms
 * @param callbackThreads the number of threads that complete futures and run their callbacks; default 1, which keeps
 *     each partition's completions in order. A callback may call the client's blocking methods, but waiting there for
 *     another of the client's futures can deadlock
 * @param credentials the login for clusters that require authentication; default null, for none
 * @param waitForTopics whether push, simple and stream consumers may start before their topics exist even if the
 *     cluster does not create topics automatically; default false, so that they fail with
 *     {@link FailureCode#UNKNOWN_TOPIC}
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

    /** Creates options with {@code waitForTopics} set to false. */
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
     * Returns a builder with the default options.
     *
     * @param bootstrap {@code host:port} addresses, separated by commas or semicolons; the default port is 9711
     */
    public static Builder builder(String bootstrap) {
        return new Builder(Stream.of(bootstrap.trim().split("\\s*[,;]\\s*"))
                .map(ClientOptions::withPort)
                .toList());
    }

    /** Anything but a host, such as a port alone, is left for the constructor to refuse. */
    private static String withPort(String address) {
        return address.matches("(?!\\d+$)[\\w.-]+|\\[[^\\]]+]") ? address + ":9711" : address;
    }

    /** Builds {@link ClientOptions}, which documents each option. Not thread-safe. */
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

        /** Sets the login. The password is copied and is never sent to the broker. */
        public Builder credentials(String user, char[] password) {
            credentials = new Credentials(user, password);
            return this;
        }

        /**
         * Builds the options.
         *
         * @throws IllegalArgumentException if a value is out of range; the message names the option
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
