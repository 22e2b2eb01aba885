package io.raftmq.broker.tool.migrate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.access.Rights;
import io.raftmq.client.User;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.NameSet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the rights from random ACL files with a model of RocketMQ 4.9's checks that works on the files' text. */
class AccountGrantsTest {
    private static final List<String> PERMISSIONS =
            List.of("PUB", "SUB", "PUB|SUB", "SUB|PUB", "DENY", "sub", "ANY", "PUB | SUB");
    private static final List<String> GROUPS = List.of("a", "ab", "ns%a", "*", "a*", "!a", "a,other");
    private static final List<String> TOPICS = Stream.of("", "%RETRY%", "%DLQ%", "%DEAD%")
            .flatMap(prefix -> GROUPS.stream().map(name -> prefix + name))
            .toList();

    private record Model(
            boolean admin, String topicDefault, String groupDefault, List<String> topics, List<String> groups) {
        boolean allows(String needed, String topic) {
            String owned = Stream.concat(groups.stream().map(entry -> "%RETRY%" + entry), topics.stream())
                    .filter(entry -> entry.startsWith(topic + "="))
                    .map(entry -> entry.substring(topic.length() + 1))
                    .reduce(topic.startsWith("%RETRY%") ? groupDefault : topicDefault, (earlier, later) -> later);
            return (admin && topics.isEmpty() && groups.isEmpty())
                    || List.of(needed, "PUB|SUB", "SUB|PUB").contains(owned);
        }

        String yaml(String name) {
            return "- {accessKey: %s, secretKey: long-enough, whiteRemoteAddress: '*', admin: %s, defaultTopicPerm: %s, defaultGroupPerm: %s, topicPerms: %s, groupPerms: %s}\n"
                    .formatted(name, admin, topicDefault, groupDefault, quoted(topics), quoted(groups));
        }

        private static List<String> quoted(List<String> entries) {
            return entries.stream().map(entry -> "'" + entry + "'").toList();
        }
    }

    @Test
    void aUserMayDoExactlyWhatItsAccountCould(@TempDir Path directory) throws IOException {
        long seed = Long.getLong("chaos.seed", 1);
        Random random = new Random(seed);
        Map<String, Model> models = new HashMap<>();
        StringBuilder yaml = new StringBuilder("globalWhiteRemoteAddresses: ['*']\naccounts:\n");
        for (int i = 0; i < Integer.getInteger("acl.accounts", 1_000); i++) {
            Model model = new Model(
                    random.nextInt(4) == 0,
                    byDefault(random),
                    byDefault(random),
                    entries(random, TOPICS),
                    entries(random, GROUPS));
            models.put("account" + i, model);
            yaml.append(model.yaml("account" + i));
        }
        List<User> users = ConfigMigration.convert(null, List.of(Files.writeString(directory.resolve("acl.yml"), yaml)))
                .users();
        assertThat(users).hasSize(models.size());
        users.forEach(user -> compare(user, models.get(user.name()), seed));
    }

    private static void compare(User user, Model model, long seed) {
        Rights rights = new Rights(
                user.name(),
                false,
                user.administrator(),
                user.observer(),
                new NameSet(user.grants().send()),
                new NameSet(user.grants().receive()),
                new NameSet(user.grants().groups()),
                MetadataImage.EMPTY);
        assertThat(user.observer() || (user.administrator() && !model.admin()))
                .as("seed %d: %s", seed, model)
                .isFalse();
        for (String name : List.of("a", "ab", "abc", "ns%a", "other")) {
            boolean member = model.allows("SUB", "%RETRY%" + name);
            boolean readsDead = model.allows("SUB", "%DLQ%" + name);
            assertThat(List.of(
                            rights.maySendTo(name),
                            rights.mayReceiveFrom(name),
                            rights.mayBe(name),
                            rights.maySendTo("%RETRY%" + name),
                            rights.mayReceiveFrom("%RETRY%" + name),
                            rights.maySendTo("%DEAD%" + name),
                            rights.mayReceiveFrom("%DEAD%" + name),
                            rights.mayBe(name) && !rights.isDeniedDeadLettersOf(name)))
                    .as("seed %d: %s in %s from %s", seed, name, user, model)
                    .isEqualTo(List.of(
                            model.allows("PUB", name),
                            model.allows("SUB", name),
                            member,
                            member,
                            member,
                            member || model.allows("PUB", "%DLQ%" + name),
                            readsDead,
                            member && readsDead));
        }
    }

    private static String byDefault(Random random) {
        return random.nextInt(8) == 0 ? "null" : any(random, PERMISSIONS);
    }

    private static List<String> entries(Random random, List<String> names) {
        return Stream.generate(() -> any(random, names) + "=" + any(random, PERMISSIONS))
                .limit(random.nextInt(4) * 3L)
                .toList();
    }

    private static String any(Random random, List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
