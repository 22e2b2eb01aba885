package io.raftmq.client.wire;

import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * What the Maven build recorded about these classes.
 *
 * @param version "unknown" if another tool compiled them
 * @param commit empty if the sources had no Git history
 */
public record Build(String version, String commit) {
    private static final String UNKNOWN = "unknown";

    public static final Build CURRENT = read(Build.class.getResourceAsStream("build.properties"));

    static Build read(@Nullable InputStream resource) {
        Properties recorded = new Properties();
        try (resource) {
            if (resource != null) {
                recorded.load(resource);
            }
        } catch (IOException e) {
            return new Build(UNKNOWN, "");
        }
        String commit = recorded.getProperty("commit", "");
        return new Build(recorded.getProperty("version", UNKNOWN), commit.matches("[0-9a-f]+") ? commit : "");
    }

    /** The version with the commit as its build metadata, as in {@code 0.1.0+3fcdf6271a2b}. */
    public String fullVersion() {
        return commit.isEmpty() ? version : version + "+" + commit;
    }
}
