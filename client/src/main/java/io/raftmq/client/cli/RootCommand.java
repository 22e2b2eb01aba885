package io.raftmq.client.cli;

import io.raftmq.client.ClientOptions;
import io.raftmq.client.Credentials;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.TlsOptions;
import io.raftmq.client.cli.support.Json;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.wire.FilterSlips;
import io.raftmq.client.wire.Printable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The options that every command takes, and what commands share: the way to the cluster and to the terminal. */
@Command(
        name = "raftmq",
        description = "Manages and uses a RaftMQ cluster, or runs a node.",
        version = "raftmq 0.1.0",
        mixinStandardHelpOptions = true,
        scope = ScopeType.INHERIT,
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            HelpCommand.class,
            ServerCommand.class,
            StandaloneCommand.class,
            ClusterCommand.class,
            TopicCommand.class,
            GroupCommand.class,
            ProduceCommand.class,
            ConsumeCommand.class,
            MessageCommand.class,
            TimerCommand.class,
            TransactionCommand.class,
            DeadLetterCommand.class,
            BenchCommand.class,
            NodeCommand.class,
            QuotaCommand.class,
            UserCommand.class,
            ClaimCommand.class,
            AuditCommand.class,
            PartitionCommand.class,
            LeaderCommand.class
        })
final class RootCommand {
    /** The first three nodes that {@code deploy/cluster} starts. */
    static final String DEFAULT_BOOTSTRAP = "127.0.0.1:9711,127.0.0.1:9712,127.0.0.1:9713";

    private final Function<ClientOptions, RaftMqClient> connector;
    private final InputStream in;
    private final OutputStream bytes;
    private final PrintWriter text;
    private final PrintWriter progress;

    @Option(
            names = {"-b", "--bootstrap"},
            paramLabel = "HOST:PORT,...",
            scope = ScopeType.INHERIT,
            defaultValue = "${env:RAFTMQ_BOOTSTRAP:-" + DEFAULT_BOOTSTRAP + "}",
            description = "Bootstrap nodes. Default: RAFTMQ_BOOTSTRAP, else " + DEFAULT_BOOTSTRAP)
    private String bootstrap = DEFAULT_BOOTSTRAP;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            scope = ScopeType.INHERIT,
            description = "How long to retry before failing, e.g. 500ms or 2m. Default: 30s")
    private Duration timeout = Duration.ofSeconds(30);

    @Option(
            names = "--tls",
            scope = ScopeType.INHERIT,
            defaultValue = "${env:RAFTMQ_TLS:-false}",
            description = "Connect with TLS. Implied by the other --tls-* options. Default: RAFTMQ_TLS")
    private boolean tls;

    @Option(
            names = "--tls-authority",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            defaultValue = "${env:RAFTMQ_TLS_AUTHORITY}",
            description = "CA certificates (PEM) for verifying the nodes. Default: RAFTMQ_TLS_AUTHORITY, else the"
                    + " JVM's trust store")
    private @Nullable Path tlsAuthority;

    @Option(
            names = "--tls-certificate",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            defaultValue = "${env:RAFTMQ_TLS_CERTIFICATE}",
            description = "Client certificate (PEM) for mutual TLS. Default: RAFTMQ_TLS_CERTIFICATE")
    private @Nullable Path tlsCertificate;

    @Option(
            names = "--tls-key",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            defaultValue = "${env:RAFTMQ_TLS_KEY}",
            description = "Private key of the client certificate (PEM, PKCS #8). Default: RAFTMQ_TLS_KEY")
    private @Nullable Path tlsKey;

    @Option(
            names = "--user",
            paramLabel = "NAME",
            scope = ScopeType.INHERIT,
            description = "User to authenticate as. Default: RAFTMQ_USER. The password comes from RAFTMQ_PASSWORD or"
                    + " --password-file")
    private @Nullable String user;

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "File whose first line is the password")
    private @Nullable Path passwordFile;

    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description = "Authenticate with the cluster key (the nodes' access.key-file) instead of a user; grants"
                    + " all permissions. Default: RAFTMQ_KEY_FILE")
    private @Nullable Path keyFile;

    @Option(names = "--json", scope = ScopeType.INHERIT, description = "Print JSON, one value per line")
    private boolean json;

    @Option(
            names = {"-v", "--verbose"},
            scope = ScopeType.INHERIT,
            description = "Log client activity to standard error")
    private boolean verbose;

    RootCommand(
            Function<ClientOptions, RaftMqClient> connector,
            InputStream in,
            OutputStream bytes,
            PrintWriter text,
            PrintWriter progress) {
        this.connector = connector;
        this.in = in;
        this.bytes = bytes;
        this.text = text;
        this.progress = progress;
    }

    RaftMqClient connect() {
        Duration connect = timeout.compareTo(Duration.ofSeconds(3)) < 0 ? timeout : Duration.ofSeconds(3);
        ClientOptions.Builder options =
                ClientOptions.builder(bootstrap).connectTimeout(connect).adminTimeout(timeout);
        if (tls || tlsAuthority != null || tlsCertificate != null || tlsKey != null) {
            options.tls(new TlsOptions(
                    Optional.ofNullable(tlsAuthority),
                    Optional.ofNullable(tlsCertificate),
                    Optional.ofNullable(tlsKey)));
        }
        try {
            Credentials credentials = new Caller(user, passwordFile, keyFile).credentials(System::getenv);
            if (credentials != null) {
                options.credentials(credentials.user(), credentials.password());
            }
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        return connector.apply(options.build());
    }

    Duration timeout() {
        return timeout;
    }

    boolean json() {
        return json;
    }

    boolean verbose() {
        return verbose;
    }

    /** Standard input, unbuffered. */
    InputStream in() {
        return in;
    }

    /** Standard output as it is, for message bodies. */
    OutputStream bytes() {
        return bytes;
    }

    /** Standard output as text. */
    PrintWriter text() {
        return text;
    }

    /** Standard error, flushed at each line: what a person watches. */
    PrintWriter progress() {
        return progress;
    }

    /** Prints the result in the form that was asked for. */
    void print(Shown result) {
        text.println(json ? Json.text(result.json()) : Printable.lines(result.text()));
        text.flush();
    }

    /** Prints one line on standard error. */
    void warn(String warning) {
        progress.println("raftmq: warning: " + Printable.line(warning));
    }

    void warnOfFilter(String filter) {
        String warning = FilterSlips.warning(filter);
        if (warning != null) {
            warn(warning);
        }
    }
}
