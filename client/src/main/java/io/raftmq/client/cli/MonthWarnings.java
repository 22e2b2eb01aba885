package io.raftmq.client.cli;

import io.raftmq.client.settings.SettingRow;
import io.raftmq.client.wire.text.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** Finds durations such as {@code 30M} on a command line. They mean minutes, but may have been meant as months. */
final class MonthWarnings {
    private MonthWarnings() {}

    static List<String> of(ParseResult command) {
        List<String> warnings = new ArrayList<>();
        for (OptionSpec option : command.matchedOptionsSet()) {
            for (String text : option.originalStringValues()) {
                if (isDuration(option) && Durations.looksLikeMonths(text)) {
                    warnings.add(option.longestName() + ": " + Durations.readAsMinutes(text));
                }
            }
        }
        return warnings;
    }

    private static boolean isDuration(OptionSpec option) {
        return option.userObject() instanceof SettingRow row
                ? row.kind().isDuration()
                : option.type() == Duration.class;
    }
}
