package io.raftmq.client.cli;

import io.raftmq.client.ClientOptions;
import io.raftmq.client.MessageId;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.cli.support.Salvage;
import io.raftmq.client.objectstore.ObjectStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code raftmq site salvage}; {@link Salvage} does the work. */
@Command(
        name = "salvage",
        description = {
            "Finds the messages, timers and topics that a promotion or recovery left in the lost nodes' data directories, and sends them to the cluster. Lists open transactions.",
            "Changes nothing in the directories. It can be repeated, also after an interruption."
        },
        footer = {
            "",
            "Exit status 4: something could not be read or sent.",
            "",
            "Example: raftmq site salvage --dir old/n1 --dir old/n2 --dir old/n3 --confirm"
        })
final class SalvageCommand implements Callable<Integer> {
    private final RootCommand root;

    @Option(
            names = "--dir",
            required = true,
            paramLabel = "DIR",
            description = "A lost node's data directory, or a copy of it; repeat it for each node")
    private List<Path> directories = new ArrayList<>();

    @Option(
            names = {"--confirm", "--yes"},
            description = "Send what is missing. Without this it is only shown")
    private boolean confirm;

    @Option(names = "--list", description = "Also print each missing message; with --json, its body too")
    private boolean list;

    @Option(
            names = "--topic",
            split = ",",
            paramLabel = "TOPIC",
            description = "Only these topics, even if they would be skipped")
    private Set<String> topics = new TreeSet<>();

    @Option(
            names = "--commit",
            split = ",",
            paramLabel = "ID",
            description = "Also send the messages of these listed transactions")
    private List<String> commit = new ArrayList<>();

    @Option(
            names = "--temp-dir",
            paramLabel = "DIR",
            description = "Where to keep temporary files. Default: the JVM's temporary directory")
    private Path temporary = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(
            names = "--tier-store",
            paramLabel = "STORE",
            description = "The lost nodes' tier.store, for messages that have left their disks. It is only read")
    private @Nullable String tierStore;

    @Option(names = "--skip-missing-objects", description = "Go on past archived messages whose objects are lost")
    private boolean skipMissingObjects;

    @Mixin
    private S3Options s3 = new S3Options();

    SalvageCommand(RootCommand root) {
        this.root = root;
    }

    @Override
    public Integer call() throws IOException {
        Salvage salvage = ServiceLoader.load(Salvage.class)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "the client jar cannot run 'site salvage'; use bin/raftmq from the release archive"));
        Set<MessageId> ids = commit.stream().map(MessageId::parse).collect(Collectors.toSet());
        ObjectStore store = tierStore == null ? null : s3.open(tierStore, root);
        Deque<ClientOptions> logins = new ArrayDeque<>();
        try (RaftMqClient client = root.connect(logins::add)) {
            var job = new Salvage.Job(
                    client.admin(),
                    logins.getLast(),
                    directories,
                    store,
                    skipMissingObjects,
                    temporary,
                    topics,
                    ids,
                    confirm,
                    list,
                    root::print);
            return salvage.run(job) ? ExitCodes.OK : ExitCodes.INCOMPLETE;
        }
    }
}
