package io.raftmq.broker.web.console.site;

import io.raftmq.broker.web.console.view.Block;
import io.raftmq.broker.web.console.view.Button;
import io.raftmq.broker.web.console.view.Cell;
import io.raftmq.broker.web.console.view.Field;
import io.raftmq.broker.web.console.view.Links;
import io.raftmq.broker.web.console.view.Permission;
import io.raftmq.broker.web.console.view.Tone;
import io.raftmq.broker.web.http.HttpError;
import io.raftmq.broker.web.http.Params;
import io.raftmq.broker.web.http.WebRequest;
import io.raftmq.client.ops.Loss;
import io.raftmq.client.ops.Losses;
import io.raftmq.client.settings.SettingTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A change that the console offers. Its form and its command line both follow from its fields. Not changed once it is registered. */
public final class Action {
    private static final int MAX_LINES_CHARS = 256 * 1_024;

    final String id;
    final String key;
    final String helpKey;
    final List<Field> fields = new ArrayList<>();
    final Effect effect;
    private final String command;
    Permission permission = Permission.ADMINISTER;
    String confirmedField = "";
    boolean dangerous;
    boolean planned;

    @Nullable
    Preview preview;

    private BiFunction<WebRequest, Params, Optional<Cell>> warning = (request, form) -> Optional.empty();
    private BiFunction<WebRequest, Params, Review> review = (request, form) -> Review.NONE;
    Function<Params, List<String>> moreArguments = form -> List.of();

    /** Makes the change, through the request's client. */
    @FunctionalInterface
    public interface Effect {
        Outcome apply(WebRequest request, Params form) throws Exception;
    }

    /** Shows what the change would do. */
    @FunctionalInterface
    public interface Preview {
        Block show(WebRequest request, Params form);
    }

    /** @param command the command's words after {@code raftmq}, without the fields' arguments */
    public Action(String id, String key, String helpKey, String command, Effect effect) {
        this.id = id;
        this.key = key;
        this.helpKey = helpKey;
        this.command = command;
        this.effect = effect;
    }

    public Action with(Field... more) {
        fields.addAll(List.of(more));
        return this;
    }

    public Action withSettings(String subject, SettingTable<?> table, Predicate<String> keys) {
        table.options().stream()
                .filter(row -> keys.test(row.key()))
                .forEach(row -> fields.add(Field.setting(subject, row)));
        return this;
    }

    /** Offers it to users with grants, not only to administrators. The broker checks the grants. */
    public Action forGrantees() {
        permission = Permission.CHANGE;
        return this;
    }

    public Action irreversible() {
        dangerous = true;
        return this;
    }

    /** The user must type the value of this field. */
    public Action confirming(String field) {
        confirmedField = field;
        return irreversible();
    }

    /** The user must type the value of this field only if the check returns a warning for the submitted form. */
    public Action confirmingIf(String field, BiFunction<WebRequest, Params, Optional<Cell>> check) {
        confirmedField = field;
        warning = check;
        return this;
    }

    /** Shows what the action deletes, and has the user type the value of this field. Unless it is irreversible, only if messages are at stake. */
    public Action deleting(String field, BiFunction<WebRequest, Params, Loss> count) {
        confirmedField = field;
        review = (request, form) -> {
            Loss loss = Losses.orUnknown(() -> count.apply(request, form));
            return dangerous || !loss.equals(Loss.NONE) ? Review.of(loss, "") : Review.NONE;
        };
        return this;
    }

    /** The effect runs only with the plan of a review that the user has seen. */
    public Action planning(BiFunction<WebRequest, Params, Review> planner) {
        planned = true;
        review = planner;
        return this;
    }

    Review review(WebRequest request, Params form) {
        Review found = review.apply(request, form);
        return warning.apply(request, form)
                .map(text -> found.after(new Block.Notice(Tone.BAD, text, Cell.NONE)))
                .orElse(found);
    }

    public Action previewing(Preview shown) {
        preview = shown;
        return this;
    }

    /** For options that are not simply a field's value. */
    public Action adding(Function<Params, List<String>> arguments) {
        moreArguments = arguments;
        return this;
    }

    /** @param values alternating names and values that fill the form */
    public Button button(Object... values) {
        return new Button(id, key, Links.with(Links.ACTIONS + id, values), permission, dangerous);
    }

    /** Also fills each field that has one of these settings. */
    public Button buttonWith(Map<String, String> settings, Object... values) {
        List<Object> all = new ArrayList<>(List.of(values));
        for (Field field : fields) {
            String value = settings.get(field.name());
            if (value != null) {
                all.addAll(List.of(field.name(), value));
            }
        }
        return button(all.toArray());
    }

    /** One line, or one for each value of a field that has several. A required field that is empty shows its name. */
    String commandLine(Params form) {
        Field repeated = fields.stream()
                .filter(field -> form.all(field.name()).size() > 1)
                .findFirst()
                .orElse(null);
        if (repeated == null) {
            return line(form, Map.of());
        }
        StringJoiner lines = new StringJoiner("\n");
        for (String value : form.all(repeated.name())) {
            // Each line repeats all other fields, so a small form could otherwise fill the heap.
            if (lines.add(line(form, Map.of(repeated.name(), value))).length() > MAX_LINES_CHARS) {
                throw HttpError.badRequest("parameter '" + repeated.name() + "' has too many values; select fewer");
            }
        }
        return lines.toString();
    }

    private String line(Params form, Map<String, String> chosen) {
        ShellCommand line = new ShellCommand(command);
        for (Field field : fields) {
            String value = chosen.getOrDefault(field.name(), field.valueIn(form));
            if (field.option().isEmpty() || (value.isEmpty() && !field.required())) {
                continue;
            }
            String shown = value.isEmpty() ? field.name().toUpperCase(Locale.ROOT) : value;
            if (field.option().equals(Field.POSITIONAL)) {
                line.argument(shown);
            } else if (field.input() != Field.Input.CHECKBOX) {
                line.option(field.option(), shown);
            } else if (form.flag(field.name())) {
                line.flag(field.option());
            }
        }
        moreArguments.apply(form).forEach(line::flag);
        return line.toString();
    }
}
