package io.raftmq.spring;

import io.raftmq.client.ClientOptions;
import io.raftmq.client.Compression;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.TlsOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * The properties below {@code raftmq}. A {@link RaftMqCustomizer} can set the options that have no property.
 *
 * @param bootstrap Addresses (host:port) of the nodes to contact first.
 * @param clientId Name of this client in broker logs and quotas. Random by default.
 * @param username User name, for clusters that require authentication.
 * @param password Password of that user.
 * @param requestTimeout Time limit for one request to one broker.
 * @param adminTimeout Time limit for an administrative call, including retries.
 * @param healthTimeout How long the health indicator waits for the cluster.
 */
@ConfigurationProperties("raftmq")
public record RaftMqProperties(
        @DefaultValue("127.0.0.1:9711") List<String> bootstrap,
        @Nullable String clientId,
        @Nullable String username,
        @Nullable String password,
        @DefaultValue("10s") Duration requestTimeout,
        @DefaultValue("30s") Duration adminTimeout,
        @DefaultValue("3s") Duration healthTimeout,
        @DefaultValue Tls tls,
        @DefaultValue ProducerProperties producer,
        @DefaultValue ListenerProperties listener,
        @DefaultValue TransactionProperties transaction) {

    ClientOptions.Builder clientOptions() {
        ClientOptions.Builder options = ClientOptions.builder(String.join(",", bootstrap))
                .requestTimeout(requestTimeout)
                .adminTimeout(adminTimeout)
                .waitForTopics(listener.waitForTopics());
        if (clientId != null) {
            options.clientId(clientId);
        }
        if (username != null && password != null) {
            options.credentials(username, password.toCharArray());
        } else if (username != null || password != null) {
            throw new IllegalArgumentException("raftmq.username and raftmq.password must be set together");
        }
        tls.options().ifPresent(options::tls);
        return options;
    }

    /** Omits the password. */
    @Override
    public String toString() {
        return "RaftMqProperties[bootstrap=" + bootstrap + ", username=" + username + "]";
    }

    /**
     * TLS settings.
     *
     * @param enabled Whether to use TLS. By default it is used if one of the TLS files is set.
     * @param authority Path of a PEM file with the trusted CA certificates. By default Java's trust store is used.
     * @param certificate Path of the client's PEM certificate, for clusters that require one.
     * @param key Path of the certificate's private key.
     */
    public record Tls(
            @Nullable Boolean enabled,
            @Nullable String authority,
            @Nullable String certificate,
            @Nullable String key) {

        Optional<TlsOptions> options() {
            boolean used = enabled != null ? enabled : authority != null || certificate != null || key != null;
            return used ? Optional.of(new TlsOptions(path(authority), path(certificate), path(key))) : Optional.empty();
        }

        private static Optional<Path> path(@Nullable String file) {
            return Optional.ofNullable(file).map(Path::of);
        }
    }

    /**
     * Settings of all producers.
     *
     * @param deliveryTimeout Time limit for a send, including retries.
     * @param maxBlock How long a send waits for buffer space or for a topic's first route.
     * @param bufferSize Limit on buffered and in-flight bytes.
     * @param maxMessageSize Size above which the client refuses a message.
     * @param compression Compression of batches above 4 KiB. ZSTD needs com.github.luben:zstd-jni.
     */
    public record ProducerProperties(
            @DefaultValue("30s") Duration deliveryTimeout,
            @DefaultValue("10s") Duration maxBlock,
            @DefaultValue("64MB") DataSize bufferSize,
            @DefaultValue("4MB") DataSize maxMessageSize,
            @DefaultValue("none") Compression compression) {

        ProducerOptions.Builder options() {
            return ProducerOptions.builder()
                    .deliveryTimeout(deliveryTimeout)
                    .maxBlock(maxBlock)
                    .bufferBytes(bufferSize.toBytes())
                    .maxMessageBytes(Math.toIntExact(maxMessageSize.toBytes()))
                    .compression(compression);
        }
    }

    /**
     * Settings of all annotated listeners.
     *
     * @param autoStartup Whether listeners start with the application.
     * @param keepAlive Whether running listeners keep the JVM alive.
     * @param waitForTopics Whether listeners wait for missing topics even if the cluster does not create topics
     *     automatically.
     * @param threads Number of threads per listener.
     * @param startFrom Where a new group starts: earliest, latest or an ISO-8601 instant.
     * @param maxProcessing Time after which a listener call counts as failed.
     * @param shutdownTimeout How long shutdown waits for running listener calls.
     */
    public record ListenerProperties(
            @DefaultValue("true") boolean autoStartup,
            @DefaultValue("true") boolean keepAlive,
            @DefaultValue("false") boolean waitForTopics,
            @DefaultValue("20") int threads,
            @DefaultValue("latest") String startFrom,
            @DefaultValue("15m") Duration maxProcessing,
            @DefaultValue("10s") Duration shutdownTimeout) {}

    /**
     * Settings of all transactions.
     *
     * @param firstCheck Time from storing an undecided transaction to its first check.
     * @param checkInterval Time from the first check to the second. It doubles after each check.
     * @param timeout Time after which an undecided transaction is rolled back.
     */
    public record TransactionProperties(
            @DefaultValue("60s") Duration firstCheck,
            @DefaultValue("60s") Duration checkInterval,
            @DefaultValue("4h") Duration timeout) {}
}
