package io.raftmq.chaos.architecture;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import java.util.regex.Pattern;

/** What is shipped: no test of this module, and none of another that is on the class path as a jar. */
final class OnlyMain implements ImportOption {
    /** They are large, and depend on no package that their messages do not. */
    private static final Pattern GENERATED_BUILDERS = Pattern.compile(".*/proto/[^/]*Builder\\.class");

    private final ImportOption noTests = new DoNotIncludeTests();

    @Override
    public boolean includes(Location location) {
        return noTests.includes(location)
                && !location.matches(GENERATED_BUILDERS)
                && !location.contains("-tests.jar")
                && !location.contains("/io/raftmq/simulation/");
    }
}
