package io.raftmq.chaos.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine.Model.CommandSpec;

/** What the Markdown pages link to and name exists, each part of the manual stays short, and the guides stay current. */
final class ManualTest {
    private static final int MAX_PAGE_BYTES = 20_000;

    private static final String GENERATED =
            "docs/reference/(cli|configuration|errors|feature-levels|limits|metrics)\\.md";

    /** Names that belong to other software, or that the sources spell differently. */
    private static final Set<String> FOREIGN = Set.of(
            "sslEnabled",
            "prometheus.yml",
            "SnapshotExecutorImpl",
            "RMQS",
            "postSubscriptionWhenPull",
            "popBatchNums",
            "popThresholdForQueue",
            "popInvisibleTime",
            "setStartDeliverTime",
            "nameSrv",
            "--set-xauthrequest",
            "--wait --wait-for-jobs");

    /** A page belongs to the first part that matches it. */
    enum Part {
        GENERATED_REFERENCE(20_300, GENERATED),
        WRITTEN_REFERENCE(49_500, "docs/reference/.*"),
        RELEASES(3_900, "(CHANGELOG|docs/compatibility)\\.md"),
        INTERNALS(33_150, "(ARCHITECTURE|CONTRIBUTING|docs/internals/.*)\\.md"),
        GUIDES(31_400, "docs/(?!README|performance)(semantics/|operations/)?[\\w-]+\\.md"),
        OTHER_PAGES(6_350, ".*");

        private final int maxWords;
        private final String paths;

        Part(int maxWords, String paths) {
            this.maxWords = maxWords;
            this.paths = paths;
        }

        List<String> pages() {
            return Repository.pages().stream().filter(page -> of(page) == this).toList();
        }

        private static Part of(String page) {
            return Stream.of(values())
                    .filter(part -> page.matches(part.paths))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private final List<String> problems = new ArrayList<>();

    @Test
    void linksResolve() {
        for (String page : Repository.pages()) {
            Markdown.relativeLinks(Repository.read(page))
                    .filter(link -> !resolves(page, link))
                    .forEach(link -> problems.add(page + ": " + link));
        }
        assertThat(problems).isEmpty();
    }

    @Test
    void pagesThatTheSourcesNameExist() {
        List<String> sources = Stream.concat(
                        Repository.sources().stream(),
                        Repository.FILES.stream()
                                .filter(file -> file.matches(
                                        "(deploy|.*/src/main)/.*\\.(cfg|cmd|html|js|json|properties|tpl|txt)")))
                .toList();
        assertThat(sources).contains("deploy/monitoring/alerts.yml", "deploy/archive/conf/node.properties");
        for (String source : sources) {
            Repository.find("\\b(docs/[\\w/.-]+\\.md(?:#[\\w-]+)?)", Repository.read(source))
                    .filter(link -> !resolves("README.md", link))
                    .forEach(link -> problems.add(source + ": " + link));
        }
        assertThat(problems).isEmpty();
    }

    @Test
    void pagesThatDoctorNamesExist() {
        assertThat(Repository.sources().stream()
                        .filter(source -> source.contains("/main/java/io/raftmq/client/doctor/"))
                        .flatMap(source ->
                                Repository.find("(?:\\bsee\\(|PAGE = )\"([^\"]+)\"", Repository.read(source))))
                .isNotEmpty()
                .allMatch(page -> resolves("docs/README.md", "operations/" + page + ".md"));
    }

    @Test
    void everyPageIsInItsIndex() {
        for (String page : Repository.pages()) {
            String directory = page.startsWith("docs/internals/") ? "docs/internals/" : "docs/";
            String index = directory + "README.md";
            if (page.startsWith(directory)
                    && !page.equals(index)
                    && Markdown.relativeLinks(Repository.read(index))
                            .noneMatch(link -> page.equals(directory + link))) {
                problems.add(index + " lacks " + page);
            }
        }
        assertThat(problems).isEmpty();
    }

    @Test
    void classesSettingsFlagsAndPathsExist() {
        Names names = new Names();
        assertThat(List.of(
                        "NoSuchClass", "Producer.noSuchMethod()", "no.such-setting", "--no-such-flag", "deploy/none"))
                .noneMatch(names::exists);
        for (String page : currentPages()) {
            Markdown.codeSpans(Repository.read(page))
                    .distinct()
                    .filter(span -> !FOREIGN.contains(span) && !names.exists(span))
                    .filter(span -> !isCalledInExample(span, page))
                    .forEach(span -> problems.add(page + ": " + span));
        }
        assertThat(problems).isEmpty();
    }

    @Test
    void metricsExist() {
        String reference = Repository.read("docs/reference/metrics.md");
        for (String page : currentPages()) {
            Repository.find("\\b(raftmq_\\w*[a-z])(?![\\w*]|\\.proto)", Repository.read(page))
                    .filter(metric -> !reference.contains("`" + metric + "`")
                            && !reference.contains(
                                    "`" + metric.replaceFirst("_(bucket|count|sum)$", "") + "` | histogram"))
                    .forEach(metric -> problems.add(page + ": " + metric));
        }
        assertThat(problems).isEmpty();
    }

    @Test
    void commandsAndTheirFlagsExist() {
        CliReference cli = new CliReference();
        assertThat(List.of("topics", "topic make", "topic list --partitions 3"))
                .noneMatch(line -> isCommand(cli, line));
        for (String page : currentPages()) {
            String text = Repository.read(page);
            Stream.concat(
                            Markdown.codeSpans(text),
                            text.replace("\\\n", " ").lines().filter(line -> !line.contains("`")))
                    .flatMap(code -> Repository.find("^\\s*(?:deploy/)?raftmq (.*)", code))
                    .filter(line -> !isCommand(cli, line))
                    .forEach(line -> problems.add(page + ": raftmq " + line));
        }
        assertThat(problems).isEmpty();
    }

    @Test
    void handWrittenPagesAreShort() {
        assertThat(Repository.pages())
                .filteredOn(page -> !page.matches(GENERATED))
                .isNotEmpty()
                .allSatisfy(page ->
                        assertThat(Files.size(Repository.ROOT.resolve(page))).isLessThanOrEqualTo(MAX_PAGE_BYTES));
    }

    @ParameterizedTest
    @EnumSource
    void eachPartFitsItsWordBudget(Part part) {
        long words = part.pages().stream()
                .flatMap(page -> Repository.find("(\\S*\\w\\S*)", Repository.read(page)))
                .count();
        assertThat(words)
                .as("words in %s; delete or merge text, but do not compress it", part)
                .isBetween(1L, (long) part.maxWords);
    }

    @Test
    void everyGuideLinksToItsExactRules() {
        for (String page : Part.GUIDES.pages()) {
            assertThat(Repository.read(page)).as(page).containsSubsequence("\nExact rules: ", "](");
        }
    }

    @Test
    void theGuidesDescribeOnlyThisRelease() {
        String current = Repository.find("<version>([\\d.]+)", Repository.read("pom.xml"))
                .findFirst()
                .orElseThrow();
        String older = Repository.find("(?m)^\\| (\\d+\\.\\d+\\.\\d+) ", Repository.read("docs/compatibility.md"))
                .filter(release -> !release.equals(current))
                .map(Pattern::quote)
                .collect(Collectors.joining("|"));
        assertThat("0.1.0").matches(older);
        for (String page : Part.GUIDES.pages()) {
            String prose = Markdown.prose(Repository.read(page));
            Repository.find("(?<![\\d.])(" + older + ")(?!\\.?\\d)", prose)
                    .forEach(release -> problems.add(page + ": " + release));
            if (!page.equals("docs/operations/upgrades.md")) { // raising the level is a step of every upgrade
                Repository.find("(?i)(feature\\s+level)", prose).forEach(term -> problems.add(page + ": " + term));
            }
        }
        assertThat(problems).as("text that belongs in docs/compatibility.md").isEmpty();
    }

    @Test
    void translationsHaveTheCommandsAndProgramsOfTheirOriginals() {
        assertThat(Repository.pages())
                .filteredOn(page -> page.endsWith(".zh-CN.md"))
                .contains("README.zh-CN.md", "docs/rocketmq.zh-CN.md")
                .allSatisfy(page -> {
                    String translation = Repository.read(page);
                    String original = Repository.read(page.replace(".zh-CN", ""));
                    assertThat(translation).contains("Model-translated");
                    assertThat(Markdown.codeBlocks(translation))
                            .isNotEmpty()
                            .containsExactlyElementsOf(
                                    Markdown.codeBlocks(original).toList());
                    assertThat(inlineCommands(translation)).hasSameElementsAs(inlineCommands(original));
                });
    }

    private static List<String> inlineCommands(String page) {
        return Markdown.codeSpans(page)
                .filter(span -> span.matches("((deploy/|bin/)?(raftmq|cluster)|mqadmin|mvn) .*"))
                .toList();
    }

    /** A method that stands for the reader's own code in one of the page's examples. */
    private static boolean isCalledInExample(String span, String page) {
        return span.matches("[a-z]\\w+")
                && Pattern.compile("[^.`\\w]" + span + "\\(")
                        .matcher(Repository.read(page))
                        .find();
    }

    /** The changelog may name what has been removed. */
    private static List<String> currentPages() {
        return Repository.pages().stream()
                .filter(page -> !page.equals("CHANGELOG.md"))
                .toList();
    }

    private static boolean resolves(String page, String link) {
        String[] parts = link.split("#", 2);
        Path from = Repository.ROOT.resolve(page);
        Path target = parts[0].isEmpty() ? from : from.resolveSibling(parts[0]).normalize();
        return Files.exists(target)
                && (parts.length == 1
                        || Markdown.anchors(Repository.read(target.toString())).contains(parts[1]));
    }

    /** Follows the verbs, which may be alternatives as in {@code list|describe}, and looks each flag up in the command reached. */
    private static boolean isCommand(CliReference cli, String line) {
        String own = line.replaceAll("'[^']*'|\"[^\"]*\"", "VALUE").replaceFirst("\\s([|#&;>]|2>).*", "");
        List<CommandSpec> commands = List.of(cli.root());
        boolean isValue = false;
        for (String word : own.replaceAll("[\\[\\]]", "").split("\\s+", -1)) {
            List<CommandSpec> reached = commands;
            if (word.matches("--?[a-z].*")) {
                for (String flag : word.split("=", 2)[0].split("\\|", -1)) {
                    var option = reached.stream()
                            .map(command -> command.findOption(flag))
                            .filter(Objects::nonNull)
                            .findFirst();
                    if (option.isEmpty()) {
                        return false;
                    }
                    isValue = option.get().arity().min() > 0 && !word.contains("=");
                }
            } else if (isValue) {
                isValue = false;
            } else if (word.matches("[a-z][a-z|-]*")
                    && !cli.subcommands(reached.get(0)).isEmpty()) {
                commands = Arrays.stream(word.split("\\|", -1))
                        .map(cli.subcommands(reached.get(0))::get)
                        .toList();
                if (commands.contains(null)) {
                    return false;
                }
            }
        }
        return true;
    }
}
