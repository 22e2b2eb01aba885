package io.raftmq.chaos.docs;

import io.raftmq.meta.record.FeatureLevel;
import java.util.List;

/** What each feature level enables, from the constants of {@link FeatureLevel} and their Javadoc. */
final class FeatureLevelReference {
    private FeatureLevelReference() {}

    static String markdown() {
        String source = Repository.read("meta/src/main/java/io/raftmq/meta/record/FeatureLevel.java");
        List<String> features = Repository.find("public static final int (\\w+)", source)
                .filter(name -> !name.equals("SUPPORTED"))
                .toList();
        StringBuilder page = new StringBuilder("""
                # Feature levels

                Generated from `FeatureLevel`.

                After an upgrade, a feature is available once you [raise the cluster's level](../operations/upgrades.md#feature-levels).
                [Compatibility](../compatibility.md) has the highest level of each release.
                """);
        for (int level = FeatureLevel.FIRST; level <= FeatureLevel.SUPPORTED; level++) {
            page.append("\n## Level " + level + "\n\n");
            int start = page.length();
            for (String feature : features) {
                if (Constants.number("FeatureLevel." + feature) == level) {
                    String text = Constants.javadoc(source, "public static final int " + feature)
                            .replaceFirst("^From here on ", "");
                    page.append("- " + Character.toUpperCase(text.charAt(0)) + text.substring(1) + "\n");
                }
            }
            if (page.length() == start) {
                page.append("Nothing needs this level yet.\n");
            }
        }
        return page.toString();
    }
}
