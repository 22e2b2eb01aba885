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
        description = "Manages users and their permissions.",
        footer = {
            "",
            "TOPIC and GROUP are names, or prefixes followed by '*'. A new password is read from",
            "--new-password-file or RAFTMQ_NEW_PASSWORD; otherwise one is generated and printed once.",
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

    @Command(description = "Creates a user.")
    int create(
            @Parameters(paramLabel = "NAME", description = "User name") String name,
            @Option(names = "--administrator", description = "Grant all permissions") boolean administrator,
            @Option(names = "--send", paramLabel = "TOPIC", split = ",", description = "Allow sending to these topics")
                    List<String> send,
            @Option(
                            names = "--receive",
                            paramLabel = "TOPIC",
                            split = ",",
                            description = "Allow receiving from these topics")
                    List<String> receive,
            @Option(names = "--group", paramLabel = "GROUP", split = ",", description = "Allow using these groups")
                    List<String> groups,
            @Option(
                            names = "--new-password-file",
                            paramLabel = "FILE",
                            description = "File whose first line is the new password")
                    @Nullable
                    Path passwordFile)
            throws IOException {
        Passwords.New password = Passwords.ofNewUser(passwordFile);
        User user = new User(name, administrator, grants(send, receive, groups));
        try (RaftMqClient client = root.connect()) {
            root.print(shown(client.admin().createUser(user, password.secret()), password.madeUp()));
        }
        return ExitCodes.OK;
    }

    @Command(description = "Changes a user's permissions or password, effective from the user's next request.")
    int alter(
            @Parameters(paramLabel = "NAME", description = "User name") String name,
            @Option(names = "--administrator", negatable = true, description = "Grant or revoke administrator rights")
                    @Nullable
                    Boolean administrator,
            @Option(names = "--send", paramLabel = "TOPIC", split = ",", description = "Allow sending to these topics")
                    List<String> send,
            @Option(
                            names = "--receive",
                            paramLabel = "TOPIC",
                            split = ",",
                            description = "Allow receiving from these topics")
                    List<String> receive,
            @Option(names = "--group", paramLabel = "GROUP", split = ",", description = "Allow using these groups")
                    List<String> groups,
            @Option(
                            names = "--revoke-send",
                            paramLabel = "TOPIC",
                            split = ",",
                            description = "Revoke sending to these topics")
                    List<String> noSend,
            @Option(
                            names = "--revoke-receive",
                            paramLabel = "TOPIC",
                            split = ",",
                            description = "Revoke receiving from these topics")
                    List<String> noReceive,
            @Option(
                            names = "--revoke-group",
                            paramLabel = "GROUP",
                            split = ",",
                            description = "Revoke using these groups")
                    List<String> noGroups,
            @Option(
                            names = "--new-password",
                            description = "Set a new password from RAFTMQ_NEW_PASSWORD, or generate and print one")
                    boolean newPassword,
            @Option(
                            names = "--new-password-file",
                            paramLabel = "FILE",
                            description = "File whose first line is the new password")
                    @Nullable
                    Path passwordFile)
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

    @Command(description = "Deletes a user. Further requests on the user's open connections are rejected.")
    int delete(@Parameters(paramLabel = "NAME", description = "User name") String name) {
        try (RaftMqClient client = root.connect()) {
            client.admin().deleteUser(name);
            root.print(Shown.of("deleted user " + name, Json.map("deleted", name)));
        }
        return ExitCodes.OK;
    }

    @Command(description = "Lists all users.")
    int list() {
        try (RaftMqClient client = root.connect()) {
            List<User> users = client.admin().listUsers();
            root.print(Shown.of(
                    table(users), users.stream().map(user -> json(user, null)).toList()));
        }
        return ExitCodes.OK;
    }

    @Command(description = "Shows a user's permissions.")
    int describe(@Parameters(paramLabel = "NAME", description = "User name") String name) {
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
        String password = madeUp == null ? "" : "\npassword (shown only once): " + madeUp;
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
