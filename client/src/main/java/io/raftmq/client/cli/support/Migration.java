package io.raftmq.client.cli.support;

import io.raftmq.client.Admin;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.Credentials;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The steps of {@code raftmq migrate}. The broker's jar provides them as a service, because it has RocketMQ's codec. Each throws if it fails. */
public interface Migration {
    /**
     * @param pullGroup the consumer group in whose name messages are pulled; nothing is committed for it
     * @param keys the access key and the secret key, if the source requires signatures
     */
    record From(
            List<String> nameServers,
            String pullGroup,
            @Nullable Credentials keys) {}

    /**
     * @param topics with {@code groups}, what to work on; everything if both are empty
     * @param out takes results and progress
     */
    record Job(
            From from,
            Admin admin,
            ClientOptions target,
            List<String> topics,
            List<String> groups,
            Consumer<Shown> out,
            Consumer<String> warn) {
        public boolean isWhole() {
            return topics.isEmpty() && groups.isEmpty();
        }
    }

    /** The protocol of a group's consumers. */
    enum Clients {
        CLASSIC,
        GRPC
    }

    /** @param bytesPerSecond 0 for no limit */
    record MirrorOptions(
            long bytesPerSecond,
            int parallel,
            Duration interval,
            boolean untilCaughtUp,
            boolean acceptLoss,
            boolean acceptRewind,
            boolean skipRoomCheck) {}

    /** Converts a broker's files and the users of {@code from}, and writes the result to {@code output} if that is given. */
    Shown config(
            @Nullable Path brokerConf,
            List<Path> aclFiles,
            @Nullable From from,
            Duration timeout,
            @Nullable Path output)
            throws IOException;

    void plan(Job job);

    void mirror(Job job, MirrorOptions options);

    /** Infers {@code clients} from the source if that is null. */
    void group(Job job, String group, @Nullable Clients clients, boolean allowRepeats);

    void verify(Job job, boolean allowLag, List<String> ignoredGroups);
}
