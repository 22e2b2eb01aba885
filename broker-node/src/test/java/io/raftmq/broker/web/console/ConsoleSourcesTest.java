package io.raftmq.broker.web.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.web.console.cluster.Problems;
import io.raftmq.broker.web.console.view.Cell;
import io.raftmq.broker.web.console.view.Field;
import io.raftmq.broker.web.console.view.Texts;
import io.raftmq.client.DeadLetter;
import io.raftmq.client.GroupDescription;
import io.raftmq.client.GroupLedger;
import io.raftmq.client.GroupTrace;
import io.raftmq.client.MessageTrace;
import io.raftmq.client.doctor.Problem;
import io.raftmq.client.settings.GroupTable;
import io.raftmq.client.settings.TopicTable;
import io.raftmq.client.wire.proto.GroupMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Holds the texts to the code and the templates, and the templates to the content security policy. */
class ConsoleSourcesTest {
    private static final Pattern KEY = Pattern.compile("\"([a-z]+\\.(?!(?:css|js|svg|jte)\")[a-z][A-Za-z]*)\"");

    @Test
    void bothLanguagesHaveTheSameKeysAndArguments() {
        assertThat(Texts.CHINESE.keys()).isEqualTo(Texts.ENGLISH.keys());
        List<String> marks = List.of("①", "②", "③", "④");
        for (String key : Texts.ENGLISH.keys()) {
            for (String mark : marks) {
                assertThat(Texts.CHINESE.get(key, marks).contains(mark))
                        .as(key)
                        .isEqualTo(Texts.ENGLISH.get(key, marks).contains(mark));
            }
        }
    }

    @Test
    void theTextsAreExactlyThoseThatAreUsed() throws IOException {
        Set<String> used = new TreeSet<>();
        KEY.matcher(read("src/main/java/io/raftmq/broker/web/console") + read("src/main/jte"))
                .results()
                .forEach(found -> used.add(found.group(1)));
        Stream.<Enum<?>[]>of(
                        MessageTrace.State.values(),
                        MessageTrace.DecidedBy.values(),
                        GroupTrace.Place.values(),
                        GroupTrace.Kind.values(),
                        GroupLedger.Part.values(),
                        GroupLedger.Note.values(),
                        DeadLetter.Reason.values())
                .flatMap(Stream::of)
                .forEach(value -> used.add(Cell.constant(value).text()));
        Stream.of(GroupDescription.Mode.values())
                .forEach(mode ->
                        used.add(Cell.constant(GroupMode.valueOf(mode.name())).text()));
        used.addAll(problemKeys());
        TopicTable.CHANGE
                .options()
                .forEach(row -> used.add(Field.setting("topic", row).key()));
        GroupTable.CHANGE
                .options()
                .forEach(row -> used.add(Field.setting("group", row).key()));
        assertThat(Texts.ENGLISH.keys()).containsExactlyInAnyOrderElementsOf(used);
    }

    @Test
    void everyFindingHasATextInEachLanguage() {
        assertThat(List.of(Texts.ENGLISH, Texts.CHINESE))
                .allSatisfy(texts -> assertThat(texts.keys()).containsAll(problemKeys()));
    }

    /** A refusal comes with the broker's own advice. */
    private static List<String> problemKeys() {
        return Stream.of(Problem.values())
                .flatMap(problem -> problem == Problem.REFUSED
                        ? Stream.of(Problems.titleKey(problem))
                        : Stream.of(Problems.titleKey(problem), Problems.adviceKey(problem)))
                .toList();
    }

    @Test
    void templatesHaveNoUnescapedOutputAndNothingInline() throws IOException {
        assertThat(read("src/main/jte"))
                .contains("<main")
                .doesNotContain("$unsafe", "@raw", "<style")
                .doesNotContainPattern("\\s(style|on[a-z]+)=")
                .doesNotContainPattern("<script(?![^>]* src=)");
    }

    private static String read(String directory) throws IOException {
        StringBuilder all = new StringBuilder();
        try (Stream<Path> files = Files.walk(Path.of(directory))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                all.append(Files.readString(file));
            }
        }
        return all.toString();
    }
}
