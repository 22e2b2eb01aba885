package io.raftmq.broker.web.console.view;

import io.raftmq.broker.web.http.Params;
import io.raftmq.client.settings.SettingRow;
import java.util.List;
import java.util.stream.Stream;

/**
 * An input of a form.
 *
 * @param option its option on the command line, {@link #POSITIONAL}, or empty if it has none
 * @param example shown while it is empty
 */
public record Field(
        String name, String key, Input input, String option, String example, boolean required, List<String> choices) {
    public static final String POSITIONAL = "@";

    /** How a field is entered. A FIXED one comes from the link to the form, and may have several values. */
    public enum Input {
        FIXED,
        LINE,
        LINES,
        PASSWORD,
        CHECKBOX,
        SELECT
    }

    /** An optional line, whose command-line option has the same name. */
    public static Field line(String name, String key, String example) {
        return new Field(name, key, Input.LINE, "--" + name, example, false, List.of());
    }

    /** What the action applies to, a positional argument. */
    public static Field subject(String name, String key) {
        return new Field(name, key, Input.FIXED, POSITIONAL, "", true, List.of());
    }

    public static Field select(String name, String key, String... choices) {
        return new Field(name, key, Input.SELECT, "--" + name, "", false, List.of(choices));
    }

    /** A setting of a topic or group, whose label has the key {@code subject.name}. Left blank, it keeps its value. */
    public static Field setting(String subject, SettingRow row) {
        String key = subject + "." + row.name();
        List<String> choices = row.kind().choices();
        return choices.isEmpty()
                ? line(row.key(), key, row.initial())
                : select(
                        row.key(),
                        key,
                        Stream.concat(Stream.of(""), choices.stream()).toArray(String[]::new));
    }

    public Field as(Input other) {
        return new Field(name, key, other, option, example, required, choices);
    }

    public Field withOption(String other) {
        return new Field(name, key, input, other, example, required, choices);
    }

    public Field mandatory() {
        return new Field(name, key, input, option, example, true, choices);
    }

    /** A line's choices are suggestions. */
    public Field suggesting(List<String> values) {
        return new Field(name, key, input, option, example, required, values);
    }

    public String valueIn(Params values) {
        return String.join(", ", values.all(name));
    }
}
