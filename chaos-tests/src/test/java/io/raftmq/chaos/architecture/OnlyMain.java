package io.raftmq.chaos.architecture;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;

/** What is shipped: no test of this module, and none of another that is on the class path as a jar. */
final class OnlyMain implements ImportOption {
    private final ImportOption noTests = new DoNotIncludeTests();

    @Override
    public boolean includes(Location location) {
        return noTests.includes(location)
                && !location.contains("-tests.jar")
                && !location.contains("/io/raftmq/simulation/");
    }
}
