package io.raftmq.client.cli.support;

import io.raftmq.client.Admin;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.MessageId;
import io.raftmq.client.objectstore.ObjectStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The work of {@code raftmq site salvage}. The broker's jar provides it as a service, because it reads data directories. */
public interface Salvage {
    /**
     * @param topics empty for all
     * @param commit the listed transactions to send
     * @param list whether {@code out} gets each missing message before the report
     */
    record Job(
            Admin admin,
            ClientOptions target,
            List<Path> directories,
            @Nullable ObjectStore tierStore,
            boolean skipMissingObjects,
            Path temporary,
            Set<String> topics,
            Set<MessageId> commit,
            boolean confirm,
            boolean list,
            Consumer<Shown> out) {}

    /** Returns false if something could not be read or sent; the report says what. */
    boolean run(Job job) throws IOException;
}
