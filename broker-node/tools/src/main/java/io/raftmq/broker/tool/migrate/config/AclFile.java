package io.raftmq.broker.tool.migrate.config;

import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.text.TextFiles;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/** Reads RocketMQ's {@code plain_acl.yml}. It builds no objects from YAML tags, and its messages never quote a secret. */
final class AclFile {
    private static final int MAX_BYTES = 8 << 20;
    private static final int MAX_ALIASES = 10_000;
    private static final String ALLOWLIST = "globalWhiteRemoteAddresses";
    private static final List<String> FILE_KEYS = List.of("accounts", ALLOWLIST, "dataVersion");
    private static final List<String> ACCOUNT_KEYS = List.of(
            "accessKey",
            "secretKey",
            "whiteRemoteAddress",
            "admin",
            "defaultTopicPerm",
            "defaultGroupPerm",
            "topicPerms",
            "groupPerms");

    private final Path file;
    private final Consumer<String> notes;

    AclFile(Path file, Consumer<String> notes) {
        this.file = file;
        this.notes = notes;
    }

    List<Account> read() throws IOException {
        Node root = parse(TextFiles.decode(TextFiles.bytes(file, MAX_BYTES)));
        List<Account> accounts = new ArrayList<>();
        if (root != null && !root.getTag().equals(Tag.NULL)) {
            Map<String, Node> fields = fields(root);
            if (!fields.isEmpty() && FILE_KEYS.stream().noneMatch(fields::containsKey)) {
                throw invalid(root, "there is no key accounts; is this an ACL file?");
            }
            fields.forEach((key, value) -> {
                if (!FILE_KEYS.contains(key)) {
                    notes.accept(place(value) + ": " + key + ": unknown key, ignored");
                }
            });
            for (Node address : items(fields.get(ALLOWLIST))) {
                noteAllowlist(address, ALLOWLIST);
            }
            for (Node account : items(fields.get("accounts"))) {
                accounts.add(account(account));
            }
        }
        if (accounts.isEmpty()) {
            notes.accept(file + ": has no accounts");
        }
        return accounts;
    }

    private @Nullable Node parse(String text) throws IOException {
        LoaderOptions options = new LoaderOptions();
        options.setCodePointLimit(MAX_BYTES);
        options.setMaxAliasesForCollections(MAX_ALIASES);
        // RocketMQ 5 writes the names of its classes as tags.
        options.setTagInspector(tag -> true);
        try {
            // A comment in GBK can decode to control characters, which YAML forbids.
            return new Yaml(options)
                    .compose(new StringReader(text.replaceAll("[\\x80-\\x84\\x86-\\x9f]", TextFiles.UNDECODABLE)));
        } catch (MarkedYAMLException e) {
            // The exception's own message quotes the line.
            String problem = e.getProblem()
                    .replaceFirst("(undefined (alias|tag handle)).*", "$1; put the value in quotes")
                    .replaceFirst("(?s), but found.*|(?<=escape character).*", "");
            throw new IOException(file + ":" + (e.getProblemMark().getLine() + 1) + ": not valid YAML: " + problem);
        } catch (YAMLException e) {
            throw new IOException(file + ": not valid YAML: " + e.getMessage(), e);
        }
    }

    private Account account(Node node) throws IOException {
        Map<String, Node> fields = fields(node);
        for (var field : fields.entrySet()) {
            // Ignoring a misspelled list would drop its denials.
            if (!ACCOUNT_KEYS.contains(field.getKey())) {
                throw invalid(field.getValue(), "unknown key; an account has " + String.join(", ", ACCOUNT_KEYS));
            }
        }
        String name = credential(node, fields, "accessKey");
        noteAllowlist(fields.get("whiteRemoteAddress"), name + ": whiteRemoteAddress");
        Map<String, Account.Permission> resources = new LinkedHashMap<>();
        // As in RocketMQ, the last entry counts, and a retry topic in topicPerms overrides its group.
        addResources(fields.get("groupPerms"), SystemTopic.RETRY::of, resources);
        addResources(fields.get("topicPerms"), topic -> topic, resources);
        return new Account(
                place(node),
                name,
                credential(node, fields, "secretKey"),
                isAdmin(fields.get("admin")),
                defaultPermission(fields.get("defaultTopicPerm")),
                defaultPermission(fields.get("defaultGroupPerm")),
                resources);
    }

    private String credential(Node account, Map<String, Node> fields, String key) throws IOException {
        Node node = fields.get(key);
        String text = text(node);
        if (node == null || text.isEmpty()) {
            throw invalid(account, "the account has no " + key + "; a value that begins with a symbol needs quotes");
        } else if (text.contains(TextFiles.UNDECODABLE)) {
            throw invalid(node, key + " is not UTF-8; save the file as UTF-8");
        } else if (!node.getTag().equals(Tag.STR) && !text.matches("[1-9]\\d*")) {
            notes.accept(
                    place(node) + ": " + key
                            + " is kept as written, but RocketMQ may have read it as a number or date; compare it with the clients'");
        }
        return text;
    }

    private boolean isAdmin(@Nullable Node node) throws IOException {
        String text = text(node);
        if (node == null || text.matches("(?i)(false|no|off)?")) {
            return false;
        } else if (text.equalsIgnoreCase("true") || (node.getTag().equals(Tag.BOOL) && text.matches("(?i)yes|on"))) {
            return true;
        }
        throw invalid(node, "admin must be true or false");
    }

    private void addResources(
            @Nullable Node list, UnaryOperator<String> topicOf, Map<String, Account.Permission> resources)
            throws IOException {
        for (Node item : items(list)) {
            List<String> parts = Stream.of(text(item).split("=", -1))
                    .filter(part -> !part.isEmpty())
                    .toList();
            if (parts.size() != 2) {
                throw invalid(item, "expected NAME=PERMISSION, such as orders=PUB|SUB");
            }
            resources.put(
                    topicOf.apply(parts.get(0).trim()),
                    permission(item, parts.get(1).trim()));
        }
    }

    private Account.Permission defaultPermission(@Nullable Node node) throws IOException {
        return node == null
                ? Account.Permission.DENY
                : permission(node, text(node).trim());
    }

    private Account.Permission permission(Node node, String text) {
        Account.Permission permission = Account.Permission.parse(text);
        if (permission.equals(Account.Permission.DENY) && !text.isEmpty() && !text.equals("DENY")) {
            notes.accept(place(node) + ": '" + text + "' is not PUB, SUB or PUB|SUB, so it means DENY, as in RocketMQ");
        }
        return permission;
    }

    private void noteAllowlist(@Nullable Node address, String key) throws IOException {
        if (address != null && !text(address).isBlank()) {
            notes.accept(place(address) + ": " + key + ": clients at " + text(address)
                    + " passed without any check; they now need a valid key and grants");
        }
    }

    /** Resolves merge keys here, because SnakeYAML's composer never returns from a mapping that merges itself. */
    private Map<String, Node> fields(Node node) throws IOException {
        Map<String, Node> fields = new LinkedHashMap<>();
        Set<Node> seen = new HashSet<>();
        List<Node> pending = new ArrayList<>(List.of(node));
        while (!pending.isEmpty()) {
            Node next = pending.remove(0);
            if (seen.add(next)) {
                Map<String, Node> own = ownFields(next);
                Node merged = own.remove("<<");
                own.forEach(fields::putIfAbsent);
                pending.addAll(0, merged instanceof MappingNode ? List.of(merged) : items(merged));
            }
        }
        return fields;
    }

    private Map<String, Node> ownFields(Node node) throws IOException {
        if (!(node instanceof MappingNode mapping)) {
            throw invalid(node, "expected lines of the form 'key: value'");
        }
        Map<String, Node> fields = new LinkedHashMap<>();
        for (NodeTuple field : mapping.getValue()) {
            String key = text(field.getKeyNode());
            if (fields.put(key, field.getValueNode()) != null) {
                throw invalid(
                        field.getKeyNode(), key + " is given twice; remove one, or begin a new account with '- '");
            }
        }
        return fields;
    }

    private List<Node> items(@Nullable Node node) throws IOException {
        if (node instanceof SequenceNode list) {
            return list.getValue().stream()
                    .filter(item -> !item.getTag().equals(Tag.NULL))
                    .toList();
        } else if (node == null || node.getTag().equals(Tag.NULL)) {
            return List.of();
        }
        throw invalid(node, "expected a list, with '- ' before each item");
    }

    private String text(@Nullable Node node) throws IOException {
        if (node == null || node.getTag().equals(Tag.NULL)) {
            return "";
        } else if (node instanceof ScalarNode scalar) {
            return scalar.getValue();
        }
        throw invalid(node, "expected a single value");
    }

    private IOException invalid(Node node, String problem) {
        return new IOException(place(node) + ": " + problem);
    }

    private String place(Node node) {
        return file + ":" + (node.getStartMark().getLine() + 1);
    }
}
