package io.raftmq.client.cli;

import io.raftmq.client.ClientOptions;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.cli.support.Table;
import io.raftmq.client.ops.json.Json;
import io.raftmq.client.wire.text.Secrets;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Named clusters. */
@Command(
        name = "profile",
        description = "Saves a cluster's connection options under a name.",
        footer = {
            "",
            "Examples:",
            "  raftmq profile set prod --bootstrap mq1:9711,mq2:9711 --tls --user ops",
            "  raftmq --profile prod topic list"
        })
final class ProfileCommand {
    private final RootCommand root;

    ProfileCommand(RootCommand root) {
        this.root = root;
    }

    @Command(
            description =
                    "Creates or replaces a profile from the given --bootstrap, --tls*, --user, --password-file and"
                            + " --key-file options.")
    int set(@Parameters(paramLabel = "NAME", description = "Profile name") String name) throws IOException {
        Map<String, String> options = root.givenConnectionOptions();
        String bootstrap = options.get("bootstrap");
        if (bootstrap == null) {
            throw new IllegalArgumentException("a profile needs --bootstrap");
        }
        var unused = ClientOptions.builder(bootstrap).build(); // checks the addresses
        root.profiles().write(name, options);
        root.print(Shown.of("saved profile " + name, Json.map("name", name, "options", options)));
        return ExitCodes.OK;
    }

    @Command(description = "Lists the profiles and their options.")
    int list() throws IOException {
        Table table = new Table("PROFILE", "OPTIONS");
        List<Object> rows = new ArrayList<>();
        for (String name : root.profiles().names()) {
            Map<String, String> options = root.profiles().read(name);
            options.replaceAll((key, value) -> Secrets.hide(value));
            table.row(name, options);
            rows.add(Json.map("name", name, "options", options));
        }
        root.print(Shown.of(table.toString(), rows));
        return ExitCodes.OK;
    }

    @Command(description = "Deletes a profile.")
    int delete(@Parameters(paramLabel = "NAME", description = "Profile name") String name) throws IOException {
        root.profiles().delete(name);
        root.print(Shown.of("deleted profile " + name, Json.map("deleted", name)));
        return ExitCodes.OK;
    }
}
