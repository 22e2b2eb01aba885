package io.raftmq.client.cli;

import io.raftmq.client.TopicPartition;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.ops.json.TopicJson;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Who leads. */
@Command(
        name = "leader",
        description = "Manages partition leadership.",
        footer = {"", "Example: raftmq leader transfer orders 3 --to 2"})
final class LeaderCommand {
    private final RootCommand root;

    LeaderCommand(RootCommand root) {
        this.root = root;
    }

    @Command(description = "Transfers a partition's leadership to another replica.")
    int transfer(
            @Parameters(index = "0", paramLabel = "TOPIC", description = "Topic name") String topic,
            @Parameters(index = "1", paramLabel = "PARTITION", description = "Partition number") int partition,
            @Option(
                            names = "--to",
                            required = true,
                            paramLabel = "NODE",
                            description = "Id of the new leader; must hold a replica of the partition")
                    int node) {
        TopicPartition where = new TopicPartition(topic, partition);
        return root.show(admin -> {
            admin.transferLeader(where, node);
            return Shown.of(
                    where + ": leadership transfer to node " + node + " requested",
                    TopicJson.TRANSFER.json(new TopicJson.Transfer(where, node)));
        });
    }
}
