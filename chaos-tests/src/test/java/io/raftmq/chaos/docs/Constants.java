package io.raftmq.chaos.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Field;
import java.time.Duration;
import java.util.List;

/** Reads the values and the Javadoc of the main sources' constants, which need not be public. */
final class Constants {
    private static final String MAIN = "/src/main/java/";

    private Constants() {}

    /**
     * Returns a number, or a duration in milliseconds.
     *
     * @param path a class and a chain of fields, such as {@code TransactionLimits.DEFAULT.maxOpen}. An ambiguous class is
     *     preceded by the end of its package, as in {@code decide/common/Checks}
     */
    static long number(String path) {
        String[] names = path.split("\\.", -1);
        try {
            Class<?> type = Class.forName(className(names[0]));
            Object value = null;
            for (int i = 1; i < names.length; i++) {
                Field field = type.getDeclaredField(names[i]);
                field.setAccessible(true);
                value = field.get(value);
                type = field.getType();
            }
            return value instanceof Duration duration ? duration.toMillis() : ((Number) value).longValue();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("the reference names " + path + ", which does not exist", e);
        }
    }

    /** The comment before a declaration, as one line of Markdown. */
    static String javadoc(String source, String declaration) {
        return Repository.find("(?s)/\\*\\*((?:(?!\\*/).)*+)\\*/\\s*" + declaration + "\\b", source)
                .findFirst()
                .orElseThrow(() -> new AssertionError(declaration + " has no Javadoc"))
                .replaceAll("\\s*\\n\\s*\\* *", " ")
                .replaceAll("\\{@(?:code|link) #?([^}]*)}", "`$1`")
                .replaceAll("(?<=\\w)#(?=\\w)", ".")
                .replace("<p>", "")
                .strip();
    }

    private static String className(String name) {
        List<String> files = Repository.FILES.stream()
                .filter(file -> file.contains(MAIN) && file.endsWith("/" + name + ".java"))
                .toList();
        assertThat(files).as("main classes named " + name).hasSize(1);
        return files.get(0).replaceAll(".*" + MAIN + "|\\.java$", "").replace('/', '.');
    }
}
