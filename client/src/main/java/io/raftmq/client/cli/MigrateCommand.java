package io.raftmq.client.cli;

import io.raftmq.client.ClientOptions;
import io.raftmq.client.Credentials;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.cli.support.Migration;
import io.raftmq.client.cli.support.Units;
import io.raftmq.client.wire.text.PasswordFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options of {@code raftmq migrate}; {@link Migration} does the work. */
@Command(
        name = "migrate",
        description = "Copies topics, messages and offsets from a running RocketMQ.",
        footer = {
            "",
            "Examples:",
            "  raftmq migrate config broker.conf --acl plain_acl.yml --output converted",
            "  raftmq migrate plan --from namesrv1:9876",
            "  raftmq migrate mirror --from namesrv1:9876 --rate 20MiB",
            "  raftmq migrate group billing --from namesrv1:9876",
            "  raftmq migrate verify --from namesrv1:9876"
        })
final class MigrateCommand {
    private static final int MAX_PARALLEL = 16;

    private final RootCommand root;

    MigrateCommand(RootCommand root) {
        this.root = root;
    }

    static final class SourceOptions {
        @Option(
                names = "--from",
                required = true,
                paramLabel = "HOST:PORT,...",
                description = "RocketMQ's name servers")
        private String nameServers = "";

        @Mixin
        private KeyOptions keys = new KeyOptions();

        @Option(
                names = "--pull-group",
                paramLabel = "GROUP",
                description = "Group to pull as; its offsets do not change. Default: TOOLS_CONSUMER")
        private String pullGroup = "TOOLS_CONSUMER";

        @Option(
                names = "--topic",
                paramLabel = "TOPIC",
                split = ",",
                description = "Only these topics, as RocketMQ names them. Default: all but RocketMQ's own")
        private List<String> topics = new ArrayList<>();
    }

    static final class KeyOptions {
        @Option(names = "--access-key", paramLabel = "NAME", description = "Access key, if RocketMQ has ACL enabled")
        private @Nullable String accessKey;

        @Option(
                names = "--secret-key-file",
                paramLabel = "FILE",
                description = "File whose first line is the secret key")
        private @Nullable Path secretKeyFile;

        Migration.From from(String nameServers, String pullGroup) throws IOException {
            if ((accessKey == null) != (secretKeyFile == null)) {
                throw new IllegalArgumentException("--access-key and --secret-key-file must be used together");
            }
            Credentials keys = accessKey == null || secretKeyFile == null
                    ? null
                    : new Credentials(
                            accessKey,
                            PasswordFile.read(secretKeyFile).password().toCharArray());
            return new Migration.From(List.of(nameServers.split("[,;]", -1)), pullGroup, keys);
        }
    }

    static final class GroupOptions {
        @Option(
                names = "--group",
                paramLabel = "GROUP",
                split = ",",
                description = "Only the retry and dead-letter topics of these groups, and the topics of --topic")
        private List<String> names = new ArrayList<>();
    }

    @Command(
            description = "Converts a broker's settings and accounts, and lists what it cannot keep. Needs no cluster.")
    int config(
            @Parameters(paramLabel = "BROKER_CONF", arity = "0..1", description = "RocketMQ's broker.conf") @Nullable
                    Path brokerConf,
            @Option(
                            names = "--acl",
                            paramLabel = "FILE",
                            description = "RocketMQ's plain_acl.yml; repeat it for each ACL file")
                    @Nullable
                    List<Path> aclFiles,
            @Option(
                            names = "--from",
                            paramLabel = "HOST:PORT,...",
                            description =
                                    "RocketMQ's name servers, to read the users of ACL 2.0 with a Super user's key")
                    @Nullable
                    String nameServers,
            @Mixin KeyOptions keys,
            @Option(
                            names = "--output",
                            paramLabel = "DIR",
                            description = "Also write the result, with the secret keys, to this new directory")
                    @Nullable
                    Path output)
            throws IOException {
        if (brokerConf == null && aclFiles == null && nameServers == null) {
            throw new IllegalArgumentException("give the path of broker.conf, --acl FILE or --from HOST:PORT");
        } else if (aclFiles != null && nameServers != null) {
            throw new IllegalArgumentException(
                    "users come from either --acl or --from; give the one that the brokers enforce");
        } else if (nameServers == null && (keys.accessKey != null || keys.secretKeyFile != null)) {
            throw new IllegalArgumentException("--access-key and --secret-key-file need --from");
        }
        Migration.From from = nameServers == null ? null : keys.from(nameServers, "");
        root.print(
                migration().config(brokerConf, aclFiles == null ? List.of() : aclFiles, from, root.timeout(), output));
        return ExitCodes.OK;
    }

    @Command(description = "Shows what would be copied, and how far the mirror is. Changes nothing.")
    int plan(@Mixin SourceOptions source, @Mixin GroupOptions groups) throws IOException {
        return run(source, groups.names, Migration::plan);
    }

    @Command(description = "Creates the topics and copies their messages until it is stopped. Resumes where it was.")
    int mirror(
            @Mixin SourceOptions source,
            @Mixin GroupOptions groups,
            @Option(
                            names = "--rate",
                            paramLabel = "SIZE",
                            converter = Units.SizeConverter.class,
                            description = "Maximum bytes per second, e.g. 20MiB. Default: no limit")
                    @Nullable
                    Long rate,
            @Option(
                            names = "--parallel",
                            paramLabel = "N",
                            defaultValue = "4",
                            description = "Queues copied at once, 1 to 16. Default: 4")
                    int parallel,
            @Option(
                            names = "--interval",
                            paramLabel = "DURATION",
                            defaultValue = "10s",
                            description = "Time between progress lines. Default: 10s")
                    Duration interval,
            @Option(names = "--until-caught-up", description = "Exit when every queue has reached the source's end")
                    boolean untilCaughtUp,
            @Option(
                            names = "--accept-loss",
                            description = "Report holes and unreadable messages and continue; needs --topic")
                    boolean acceptLoss,
            @Option(
                            names = "--accept-rewind",
                            description =
                                    "If the source lost copied messages, copy what took their offsets; needs --topic")
                    boolean acceptRewind,
            @Option(
                            names = "--skip-room-check",
                            description =
                                    "Start even if the backlog may not fit; the mirror still pauses when room runs out")
                    boolean skipRoomCheck)
            throws IOException {
        if (parallel < 1 || parallel > MAX_PARALLEL) {
            throw new IllegalArgumentException("--parallel must be from 1 to " + MAX_PARALLEL);
        } else if ((rate != null && rate < 1) || interval.toMillis() < 1) {
            throw new IllegalArgumentException("--rate and --interval must be positive");
        } else if (acceptLoss && source.topics.isEmpty()) {
            throw new IllegalArgumentException(
                    "--accept-loss needs --topic, to name the topics that may lose messages");
        } else if (acceptRewind && source.topics.isEmpty()) {
            throw new IllegalArgumentException(
                    "--accept-rewind needs --topic, to name the topics that may be copied again");
        }
        var options = new Migration.MirrorOptions(
                rate == null ? 0 : rate, parallel, interval, untilCaughtUp, acceptLoss, acceptRewind, skipRoomCheck);
        return run(source, groups.names, (migration, job) -> migration.mirror(job, options));
    }

    @Command(description = "Copies the offsets, unfinished messages and retry limit of a stopped group.")
    int group(
            @Parameters(paramLabel = "GROUP", description = "Consumer group") String group,
            @Mixin SourceOptions source,
            @Option(
                            names = "--allow-repeats",
                            description = "Set the offsets even if the group will receive messages again")
                    boolean allowRepeats,
            @Option(
                            names = "--clients",
                            paramLabel = "KIND",
                            description = "The group's consumers: classic or grpc. Default: inferred from the source")
                    Migration.@Nullable Clients clients)
            throws IOException {
        return run(source, List.of(group), (migration, job) -> migration.group(job, group, clients, allowRepeats));
    }

    @Command(description = "Compares both clusters, and exits with 0 only if RocketMQ may be switched off.")
    int verify(
            @Mixin SourceOptions source,
            @Mixin GroupOptions groups,
            @Option(
                            names = "--allow-lag",
                            description = "Only check the copies so far: succeed even if RocketMQ is still needed")
                    boolean allowLag,
            @Option(
                            names = "--ignore-group",
                            paramLabel = "GROUP",
                            split = ",",
                            description = "Groups that need not move; GROUP@TOPIC for one topic of a group")
                    @Nullable
                    List<String> ignored)
            throws IOException {
        return run(
                source,
                groups.names,
                (migration, job) -> migration.verify(job, allowLag, ignored == null ? List.of() : ignored));
    }

    private static Migration migration() {
        return ServiceLoader.load(Migration.class)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "the client jar cannot run 'migrate'; use bin/raftmq from the release archive"));
    }

    private int run(SourceOptions source, List<String> groups, BiConsumer<Migration, Migration.Job> step)
            throws IOException {
        Migration migration = migration();
        Migration.From from = source.keys.from(source.nameServers, source.pullGroup);
        List<ClientOptions> tried = new ArrayList<>();
        try (RaftMqClient client = root.connect(tried::add)) {
            ClientOptions target = tried.get(tried.size() - 1);
            step.accept(
                    migration,
                    new Migration.Job(from, client.admin(), target, source.topics, groups, root::print, root::warn));
        }
        return ExitCodes.OK;
    }
}
