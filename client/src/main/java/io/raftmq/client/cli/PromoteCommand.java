package io.raftmq.client.cli;

import io.raftmq.client.ClientOptions;
import io.raftmq.client.net.Reply;
import io.raftmq.client.wire.Printable;
import io.raftmq.client.wire.proto.PromoteSiteRequest;
import io.raftmq.client.wire.proto.PromoteSiteResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftmq site promote}. A node does the work, so it continues if this process ends. */
@Command(
        name = "promote",
        description = {
            "Makes the standby site active after the loss of the active one. What was not copied yet is lost.",
            "It also makes the remaining site active if the other is lost during a switch.",
            "Refused while the other site answers this command or a node. The site's nodes restart by themselves, also to print the plan."
                    + " If it is interrupted, repeat it."
        },
        footer = {"", "Example: raftmq site promote west --confirm"})
final class PromoteCommand implements Callable<Integer> {
    private final RootCommand root;

    @Parameters(
            paramLabel = "SITE",
            description = "The site that becomes active; --bootstrap must name one of its nodes")
    private String site = "";

    @Option(
            names = {"--confirm", "--yes"},
            description = "Carry out the plan, which cannot be undone. Without this it is only printed")
    private boolean confirm;

    @Option(names = "--allow-empty", description = "Let partitions without a copy in this site start empty")
    private boolean allowEmpty;

    @Option(
            names = "--allow-incomplete",
            description =
                    "Let copies continue that were still being made. Their gaps break the order of message groups")
    private boolean allowIncomplete;

    @Option(
            names = "--allow-reachable",
            description =
                    "Proceed although the other site's addresses answer. Only if its nodes are dead behind a proxy, or no client can reach them")
    private boolean allowReachable;

    @Option(
            names = "--lost-nodes",
            split = ",",
            paramLabel = "ID",
            description = "Nodes of this site whose data is gone too")
    private List<Integer> lost = new ArrayList<>();

    PromoteCommand(RootCommand root) {
        this.root = root;
    }

    @Override
    @SuppressWarnings("try")
    public Integer call() throws InterruptedException {
        Deque<ClientOptions> logins = new ArrayDeque<>();
        root.connect(logins::add).close();
        try (PromotionCalls calls = new PromotionCalls(logins.getLast())) {
            PromotionCalls.Attempt attempt = calls.start(
                    PromoteSiteRequest.newBuilder()
                            .setSite(site)
                            .setConfirm(confirm)
                            .setAllowEmpty(allowEmpty)
                            .setAllowIncomplete(allowIncomplete)
                            .setAllowReachable(allowReachable)
                            .addAllLostNodes(new TreeSet<>(lost))
                            .setJson(root.json())
                            .build(),
                    root::warn);
            root.finish(); // the nodes' ports are expected to close from now on
            try (OnInterrupt unused = new OnInterrupt(
                    () -> root.warn(attempt.node() + " continues; repeat the command to see the result"))) {
                print(calls.await(attempt, this::showStep));
            }
        }
        return ExitCodes.OK;
    }

    private void showStep(String step) {
        if (!root.json()) {
            root.progress().println(Printable.line(step));
        }
    }

    private void print(Reply<PromoteSiteResponse> result) {
        if (result.payload().hasRemaining()) {
            root.text()
                    .println(Printable.lines(
                            StandardCharsets.UTF_8.decode(result.payload()).toString()));
            root.text().flush();
        }
        PromotionCalls.requireSuccess(result.header());
        if (!result.header().getMessage().isEmpty()) {
            root.warn(result.header().getMessage());
        }
    }
}
