package io.raftmq.chaos.docs;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.SimpleJavaFileObject;

/** A fenced Java block of a Markdown page, wrapped in a class so that it can be compiled. */
final class JavaSnippet extends SimpleJavaFileObject {
    private static final String IMPORTS =
            "import io.raftmq.client.*; import java.nio.charset.*; import java.nio.file.*;"
                    + " import java.time.*; import java.util.*; import java.util.concurrent.*;";

    /** What a snippet may use without declaring it. These are fields, so a snippet may declare the same names. */
    private static final String CONTEXT = "RaftMqClient client; Producer producer; String[] args; char[] password;"
            + " void process(MessageView message) {} void saveOrder(String id) {}"
            + " TransactionDecision lookUpOutcome(String id) { return TransactionDecision.UNKNOWN; }";

    /** An unindented type or method declaration, which cannot be placed inside a method. */
    private static final Pattern DECLARATION = Pattern.compile("(?m)^(public|private|static|class|void) ");

    private final String page;
    private final int fenceLine;
    private final String className;
    private final List<String> lines;

    private JavaSnippet(String page, int fenceLine, String className, List<String> lines) {
        super(URI.create("snippet:///" + className + ".java"), Kind.SOURCE);
        this.page = page;
        this.fenceLine = fenceLine;
        this.className = className;
        this.lines = lines;
    }

    static List<JavaSnippet> extract(String page, List<String> markdown) {
        List<JavaSnippet> snippets = new ArrayList<>();
        int fenceLine = 0;
        for (int line = 1; line <= markdown.size(); line++) {
            String text = markdown.get(line - 1).strip();
            if (text.equals("```java")) {
                fenceLine = line;
            } else if (fenceLine > 0 && text.equals("```")) {
                String className = "Snippet_" + page.replaceAll("\\W", "_") + "_" + fenceLine;
                snippets.add(new JavaSnippet(page, fenceLine, className, markdown.subList(fenceLine, line - 1)));
                fenceLine = 0;
            }
        }
        if (fenceLine > 0) {
            throw new IllegalArgumentException(page + ":" + fenceLine + ": the code block is not closed");
        }
        return snippets;
    }

    String page() {
        return page;
    }

    String code() {
        return String.join("\n", lines);
    }

    /** Translates a line of the generated source, whose first line stands for the opening fence. */
    String location(long sourceLine) {
        return page + ":" + (fenceLine + Math.max(sourceLine, 1) - 1);
    }

    @Override
    public CharSequence getCharContent(boolean ignoreEncodingErrors) {
        StringBuilder imports = new StringBuilder(IMPORTS);
        StringBuilder body = new StringBuilder("\n");
        for (String line : lines) {
            if (line.strip().startsWith("import ")) {
                imports.append(line, 0, line.indexOf(';') + 1);
            } else {
                body.append(line);
            }
            body.append('\n');
        }
        String members =
                DECLARATION.matcher(body).find() ? body.toString() : "void run() throws Exception {" + body + "}";
        return imports + " class " + className + " { " + CONTEXT + members + "}";
    }
}
