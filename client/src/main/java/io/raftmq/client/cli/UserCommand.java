package io.raftmq.client.cli;

import io.raftmq.client.FailureCode;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.User;
import io.raftmq.client.UserChange;
import io.raftmq.client.cli.support.Json;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.cli.support.Table;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Users and what they may do. */
@Command(
        name = "user",
        description = "Who may log in, and what he may do.",
        footer = {
            "",
            "Topics and groups are names, or beginnings of names followed by '*'. A new password comes from",
            "--new-password-file or RAFTMQ_NEW_PASSWORD; without either one is made up and printed, once.",
            "",
            "Examples:",
            "  raftmq --key-file /etc/raftmq/cluster.key user create admin --administrator",
            "  raftmq --user admin user create billing --receive 'orders*' --group 'billing*' --send invoices",
            "  raftmq --user admin user alter billing --send refunds --revoke-receive 'orders*'",
            "  raftmq --user admin user list"
        })
final class UserCommand {
    private final RootCommand root;

    UserCommand(RootCommand root) {
        this.root = root;
    }

    @Command(description = "Makes a user.")
    int create(
            @Parameters(paramLabel = "NAME") String name,
            @Option(names = "--administrator", description = "May do everything") boolean administrator,
            @Option(names = "--send", paramLabel = "TOPIC", split = ",", description = "May send to it")
                    List<String> send,
            @Option(names = "--receive", paramLabel = "TOPIC", split = ",", description = "May receive from it")
                    List<String> receive,
            @Option(names = "--group", paramLabel = "GROUP", split = ",", description = "May do it as that group")
                    List<String> groups,
            @Option(names = "--new-password-file", paramLabel = "FILE") @Nullable Path passwordFile)
            throws IOException {
        Passwords.New password = Passwords.ofNewUser(passwordFile);
        User user = new User(name, administrator, grants(send, receive, groups));
        try (RaftMqClient client = root.connect()) {
            root.print(shown(client.admin().createUser(user, password.secret()), password.madeUp()));
        }
        return ExitCodes.OK;
    }

    @Command(description = "Grants, revokes, or sets a new password; holds from the next request of the user on.")
    int alter(
            @Parameters(paramLabel = "NAME") String name,
            @Option(names = "--administrator", negatable = true, description = "May do everything, or no longer")
                    @Nullable
                    Boolean administrator,
            @Option(names = "--send", paramLabel = "TOPIC", split = ",") List<String> send,
            @Option(names = "--receive", paramLabel = "TOPIC", split = ",") List<String> receive,
            @Option(names = "--group", paramLabel = "GROUP", split = ",") List<String> groups,
            @Option(names = "--revoke-send", paramLabel = "TOPIC", split = ",") List<String> noSend,
            @Option(names = "--revoke-receive", paramLabel = "TOPIC", split = ",") List<String> noReceive,
            @Option(names = "--revoke-group", paramLabel = "GROUP", split = ",") List<String> noGroups,
            @Option(names = "--new-password", description = "From RAFTMQ_NEW_PASSWORD, or made up and printed")
                    boolean newPassword,
            @Option(names = "--new-password-file", paramLabel = "FILE") @Nullable Path passwordFile)
            throws IOException {
        Passwords.New password = newPassword || passwordFile != null ? Passwords.ofNewUser(passwordFile) : null;
        UserChange change = new UserChange(
                password == null ? null : password.secret(),
                administrator,
                grants(send, receive, groups),
                grants(noSend, noReceive, noGroups));
        try (RaftMqClient client = root.connect()) {
            root.print(shown(client.admin().alterUser(name, change), password == null ? null : password.madeUp()));
        }
        return ExitCodes.OK;
    }

    @Command(description = "Deletes a user; his connections can do nothing any more.")
    int delete(@Parameters(paramLabel = "NAME") String name) {
        try (RaftMqClient client = root.connect()) {
            client.admin().deleteUser(name);
            root.print(Shown.of("deleted user " + name, Json.map("deleted", name)));
        }
        return ExitCodes.OK;
    }

    @Command(description = "All users.")
    int list() {
        try (RaftMqClient client = root.connect()) {
            List<User> users = client.admin().listUsers();
            root.print(Shown.of(
                    table(users), users.stream().map(user -> json(user, null)).toList()));
        }
        return ExitCodes.OK;
    }

    @Command(description = "One user.")
    int describe(@Parameters(paramLabel = "NAME") String name) {
        try (RaftMqClient client = root.connect()) {
            User found = client.admin().listUsers().stream()
                    .filter(user -> user.name().equals(name))
                    .findFirst()
                    .orElseThrow(() ->
                            new RaftMqException(FailureCode.UNKNOWN_USER, false, false, "there is no user " + name));
            root.print(shown(found, null));
        }
        return ExitCodes.OK;
    }

    /** Options that were not given are null here. */
    private static User.Grants grants(
            @Nullable List<String> send, @Nullable List<String> receive, @Nullable List<String> groups) {
        return new User.Grants(given(send), given(receive), given(groups));
    }

    private static List<String> given(@Nullable List<String> option) {
        return option == null ? List.of() : option;
    }

    private static Shown shown(User user, @Nullable String madeUp) {
        String password = madeUp == null ? "" : "\npassword (shown this once): " + madeUp;
        return Shown.of(table(List.of(user)) + password, json(user, madeUp));
    }

    private static String table(List<User> users) {
        Table table = new Table("USER", "SENDS TO", "RECEIVES FROM", "AS GROUPS");
        for (User user : users) {
            if (user.administrator()) {
                table.row(user.name(), "(administrator)", "(administrator)", "(administrator)");
            } else {
                User.Grants grants = user.grants();
                table.row(user.name(), text(grants.send()), text(grants.receive()), text(grants.groups()));
            }
        }
        return table.toString();
    }

    private static String text(List<String> names) {
        return names.isEmpty() ? "-" : String.join(",", names);
    }

    private static Map<String, Object> json(User user, @Nullable String madeUp) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("name", user.name());
        json.put("administrator", user.administrator());
        json.put("send", new ArrayList<>(user.grants().send()));
        json.put("receive", new ArrayList<>(user.grants().receive()));
        json.put("groups", new ArrayList<>(user.grants().groups()));
        if (madeUp != null) {
            json.put("password", madeUp);
        }
        return json;
    }
}
