package io.raftmq.client.cli;

import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;

/** Shell completion. */
@Command(
        name = "completion",
        description = "Prints a completion script for bash and zsh.",
        footer = {"", "Example: source <(raftmq completion)"})
final class CompletionCommand implements Callable<Integer> {
    private final RootCommand root;

    CompletionCommand(RootCommand root) {
        this.root = root;
    }

    @Override
    public Integer call() {
        root.text().print(AutoComplete.bash("raftmq", Commands.all(root)));
        return ExitCodes.OK;
    }
}
