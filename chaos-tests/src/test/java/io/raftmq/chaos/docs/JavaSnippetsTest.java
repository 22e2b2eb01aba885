package io.raftmq.chaos.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the manual's Java examples against the client. They are not run. */
class JavaSnippetsTest {
    private static final Pattern OTHER_LIBRARY =
            Pattern.compile("org\\.apache\\.rocketmq|org\\.springframework|io\\.raftmq\\.embedded");

    @TempDir
    Path classes;

    @Test
    void everyExampleThatUsesTheClientCompiles() {
        Pattern usesClient = usesClient();
        List<JavaSnippet> snippets = new ArrayList<>();
        for (String page : Repository.pages()) {
            if (page.equals("README.md") || page.startsWith("docs/")) {
                snippets.addAll(
                        JavaSnippet.extract(page, Repository.read(page).lines().toList()));
            }
        }
        snippets.removeIf(snippet -> OTHER_LIBRARY.matcher(snippet.code()).find()
                || !usesClient.matcher(snippet.code()).find());

        assertThat(snippets)
                .extracting(JavaSnippet::page)
                .contains("README.md", "docs/client.md", "docs/admin.md", "docs/semantics/timed.md");
        assertThat(compile(snippets)).isEmpty();
    }

    @Test
    void anErrorNamesItsPageAndLine() {
        List<String> markdown =
                List.of("# Title", "```java", "import java.io.File;", "File file;", "client.noSuchMethod();", "```");

        assertThat(compile(JavaSnippet.extract("broken.md", markdown)))
                .singleElement()
                .asString()
                .startsWith("broken.md:5: ")
                .contains("noSuchMethod");
    }

    /** Matches code that names a type of the client's API, or calls the predeclared client or producer. */
    private static Pattern usesClient() {
        String types = Repository.find("main/java/io/raftmq/client/(\\w+)\\.java", String.join("\n", Repository.FILES))
                .collect(Collectors.joining("|"));
        return Pattern.compile("\\b(" + types + ")\\b|\\b(client|producer)\\.");
    }

    /** Compiles all snippets in one compiler run, and returns the errors. */
    private List<String> compile(List<JavaSnippet> snippets) {
        DiagnosticCollector<JavaFileObject> diagnostics = new DiagnosticCollector<>();
        List<String> options =
                List.of("-proc:none", "-d", classes.toString(), "-cp", System.getProperty("java.class.path"));
        ToolProvider.getSystemJavaCompiler()
                .getTask(null, null, diagnostics, options, null, snippets)
                .call();
        return diagnostics.getDiagnostics().stream()
                .filter(diagnostic -> diagnostic.getKind() == Diagnostic.Kind.ERROR)
                .map(JavaSnippetsTest::describe)
                .toList();
    }

    private static String describe(Diagnostic<? extends JavaFileObject> error) {
        String location =
                error.getSource() instanceof JavaSnippet snippet ? snippet.location(error.getLineNumber()) : "javac";
        return location + ": " + error.getMessage(Locale.ROOT);
    }
}
