package io.raftmq.client.cli;

import io.raftmq.client.wire.text.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** Finds durations such as {@code 30M} on a command line. They mean minutes, but may have been meant as months. */
final class MonthWarnings {
    private MonthWarnings() {}

    /** @throws ParameterException for the retention of an existing topic */
    static List<String> of(ParseResult command) {
        List<String> warnings = new ArrayList<>();
        for (OptionSpec option : command.matchedOptionsSet()) {
            for (String text : option.originalStringValues()) {
                if (option.type() == Duration.class && Durations.looksLikeMonths(text)) {
                    // This option is shared with topic create, so it cannot have a converter that refuses the value.
                    if (command.commandSpec().name().equals("alter")
                            && option.longestName().equals("--retention")) {
                        throw new ParameterException(
                                command.commandSpec().commandLine(),
                                "Invalid value for option '--retention': "
                                        + Durations.minutesOrMonths(text).getMessage());
                    }
                    warnings.add(option.longestName() + ": " + Durations.readAsMinutes(text));
                }
            }
        }
        return warnings;
    }
}
