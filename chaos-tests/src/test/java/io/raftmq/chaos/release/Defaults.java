package io.raftmq.chaos.release;

import io.raftmq.broker.Main;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.config.ChangedDefault;
import io.raftmq.broker.config.LiveSettings;
import io.raftmq.broker.config.ReleaseDefaults;
import io.raftmq.broker.config.Setting;
import io.raftmq.broker.gateway.common.RetryLimits;
import io.raftmq.broker.partition.model.transaction.CheckSchedule;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.IdempotentOptions;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.PullConsumerOptions;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.RequesterOptions;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StreamConsumerOptions;
import io.raftmq.client.TransactionProducerOptions;
import io.raftmq.client.cli.CliModel;
import io.raftmq.meta.model.ClusterSettings;
import io.raftmq.meta.model.GroupSettings;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.TopicConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.Yaml;
import picocli.CommandLine;

/** Today's defaults by name: of nodes, topics, groups, the client, the command line and the chart, and those kept for each release. */
final class Defaults {
    static final Path PINNED = Path.of("src/test/releases/defaults.txt");

    /** These depend on the host, the environment or the build. */
    private static final String VARYING = ".*(clientId|bornHost|image.tag|--temp-dir|--s3-region|--bootstrap|--tls)";

    private final Map<String, String> values = new TreeMap<>();

    private Defaults() {}

    static Map<String, String> pinned() throws IOException {
        return Files.readAllLines(PINNED).stream()
                .map(line -> line.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }

    static Map<String, String> current() throws Exception {
        Defaults defaults = new Defaults();
        for (Setting setting : Setting.values()) {
            defaults.add("setting " + setting.key(), setting.defaultText().orElse(null));
        }
        for (Record options : List.of(
                ClientOptions.builder("127.0.0.1:1").build(),
                ProducerOptions.defaults(),
                PullConsumerOptions.defaults(),
                RequesterOptions.defaults(),
                IdempotentOptions.byMessageId("g"),
                PushConsumerOptions.builder("g").subscribe("t").build(),
                SimpleConsumerOptions.builder("g").subscribe("t").build(),
                StreamConsumerOptions.builder("g").subscribe("t").build(),
                TransactionProducerOptions.builder("g").topic("t").build(),
                ClusterSettings.DEFAULT,
                GroupSettings.DEFAULT,
                CheckSchedule.DEFAULT)) {
            defaults.add(options.getClass().getSimpleName(), options);
        }
        defaults.add(
                "topic",
                Map.of(
                        "retentionMs",
                        TopicConfig.DEFAULT_RETENTION_MS,
                        "maxMessageBytes",
                        TopicConfig.DEFAULT_MAX_MESSAGE_BYTES,
                        "dedupeWindowMs",
                        TopicConfig.DEFAULT_DEDUPE_WINDOW_MS));
        defaults.add("rocketmq.retries", RetryLimits.DEFAULT);
        defaults.addCommand("raftmq", CliModel.commandLine());
        defaults.addCommand("raftmq", new CommandLine(Main.class));
        defaults.add(
                "chart",
                new Yaml().load(Files.readString(ReleaseBuild.CURRENT.resolve("deploy/helm/raftmq/values.yaml"))));
        for (Release release : Release.released()) {
            defaults.addKept(release.name());
        }
        defaults.values.keySet().removeIf(name -> name.matches(VARYING));
        return defaults.values;
    }

    private void addKept(String release) throws Exception {
        BrokerConfig config =
                BrokerConfig.of(Map.of("node.id", "1", "data.dir", "data", "defaults.release", release), Map.of());
        ReleaseDefaults kept = new LiveSettings(config).defaults(MetadataImage.EMPTY);
        for (ChangedDefault changed : ChangedDefault.values()) {
            add("former " + changed + " in " + release, kept.keepsFormer(changed, "g"));
        }
    }

    private void addCommand(String verb, CommandLine command) throws ReflectiveOperationException {
        for (var option : command.getCommandSpec().options()) {
            Object value = option.defaultValue() != null ? option.defaultValue() : option.initialValue();
            if (!option.inherited() && value != null && !value.equals(false)) {
                add(verb + " " + option.longestName(), value);
            }
        }
        for (var subcommand : command.getSubcommands().entrySet()) {
            addCommand(verb + " " + subcommand.getKey(), subcommand.getValue());
        }
    }

    private void add(String name, Object value) throws ReflectiveOperationException {
        if (value instanceof Record && value.getClass().getRecordComponents().length > 0) {
            for (var component : value.getClass().getRecordComponents()) {
                add(name + "." + component.getName(), component.getAccessor().invoke(value));
            }
        } else if (value instanceof Map<?, ?> map && !map.isEmpty()) {
            for (var entry : map.entrySet()) {
                add(name + "." + entry.getKey(), entry.getValue());
            }
        } else if (value == null || value.getClass().getMethod("toString").getDeclaringClass() != Object.class) {
            values.put(name, String.valueOf(value));
        }
    }
}
