import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.w3c.dom.NodeList;

/**
 * Summarizes the test reports of all modules, and exits with 1 if a test failed or a test class has no report.
 * Usage, in the repository's root: {@code java .ci/TestReport.java}
 */
public final class TestReport {
    private static final boolean RELEASE = !System.getenv().getOrDefault("CI_RELEASE", "").isEmpty();
    private static final int TRACE_LINES = 100;
    private static final Pattern TEST_SOURCE = Pattern.compile("\\./(.+)/src/test/java/(.+(?:Test|IT))\\.java");

    private final List<Path> modules = new ArrayList<>();
    private final Set<String> unreported = new TreeSet<>();
    private final List<String> failed = new ArrayList<>();
    private final List<String> skipped = new ArrayList<>();
    private int passed;

    public static void main(String[] arguments) throws Exception {
        TestReport report = new TestReport();
        report.findTestClasses(new File("."));
        for (Path module : report.modules) {
            report.readAll(module, module.resolve("target/surefire-reports"));
            report.readAll(module, module.resolve("target/failsafe-reports"));
        }
        report.print();
        System.exit(report.failed.isEmpty() && report.unreported.isEmpty() ? 0 : 1);
    }

    private void findTestClasses(File directory) throws IOException {
        for (File file : directory.listFiles()) {
            Matcher source = TEST_SOURCE.matcher(file.getPath());
            if (file.isDirectory() && !file.getName().matches("target|node_modules|\\.git")) {
                findTestClasses(file);
            } else if (file.getName().equals("pom.xml")) {
                modules.add(directory.toPath().normalize());
            } else if (source.matches() && mustRun(file)) {
                String name = source.group(1) + " " + source.group(2).replace('/', '.');
                unreported.add(name);
                if (RELEASE && !name.contains(".v5.")) {
                    // The module client-4 compiles the other tests of client-5 too.
                    unreported.add(name.replace("/client-5 ", "/client-4 "));
                }
            }
        }
    }

    private static boolean mustRun(File source) throws IOException {
        return Files.readAllLines(source.toPath()).stream()
                .noneMatch(line -> line.matches("(public )?abstract .*") || (!RELEASE && line.startsWith("@Tag(\"release\")")));
    }

    private void readAll(Path module, Path directory) throws Exception {
        try (Stream<Path> files = Files.exists(directory) ? Files.walk(directory) : Stream.empty()) {
            for (Path file : files.sorted().toList()) {
                if (file.getFileName().toString().matches("TEST-.*\\.xml")) {
                    read(module.toString(), file);
                }
            }
        }
    }

    private void read(String module, Path file) throws Exception {
        Element suite = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(file.toFile())
                .getDocumentElement();
        NodeList tests = suite.getElementsByTagName("testcase");
        for (int i = 0; i < tests.getLength(); i++) {
            Element test = (Element) tests.item(i);
            String type = module + " " + test.getAttribute("classname").replaceFirst("\\$.*", "");
            unreported.remove(type);
            unreported.remove(module + " " + suite.getAttribute("name")); // ArchUnit's cases lack the package
            count(type + "#" + test.getAttribute("name"), test);
        }
    }

    private void count(String name, Element test) {
        for (Node child = test.getFirstChild(); child != null; child = child.getNextSibling()) {
            if (child.getNodeName().matches("failure|error")) {
                failed.add(name + "\n" + firstLines(child.getTextContent(), TRACE_LINES));
                return;
            }
            if (child.getNodeName().equals("skipped")) {
                String reason = ((Element) child).getAttribute("message");
                skipped.add(name + ": " + firstLines(reason.isEmpty() ? child.getTextContent() : reason, 1));
                return;
            }
        }
        passed++;
    }

    private static String firstLines(String text, int count) {
        return text.strip().lines().limit(count).collect(Collectors.joining("\n"));
    }

    private void print() {
        section("Skipped tests", skipped);
        section("FAILED: classes that ran in no job (see .ci/jobs)", unreported);
        section("FAILED tests", failed);
        System.out.printf("%d passed, %d failed, %d skipped%n", passed, failed.size(), skipped.size());
    }

    private static void section(String title, Collection<String> lines) {
        if (!lines.isEmpty()) {
            System.out.println("=== " + title);
            lines.forEach(System.out::println);
        }
    }
}
