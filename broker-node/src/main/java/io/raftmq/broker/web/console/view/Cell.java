package io.raftmq.broker.web.console.view;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A value on a page. It is formatted only when it is rendered, so that a long list is cheap to search and sort.
 *
 * @param text the literal text or, for a label or badge, the key of a text
 * @param href where it links to, or empty
 */
public record Cell(
        Kind kind, String text, double value, List<Cell> arguments, String href, Tone tone, List<Button> buttons) {
    public static final Cell NONE = text("");
    private static final int LONG_CHARS = 36;

    /** How a cell is formatted. */
    public enum Kind {
        TEXT,
        CODE,
        LABEL,
        BADGE,
        COUNT,
        BYTES,
        RATE,
        SECONDS,
        TIME,
        METER,
        BUTTONS,
        CHECKBOX
    }

    private static Cell plain(Kind kind, String text, double value) {
        return new Cell(kind, text, value, List.of(), "", Tone.PLAIN, List.of());
    }

    /** Text that is not translated. Its control characters are made visible. */
    public static Cell text(@Nullable Object value) {
        return plain(Kind.TEXT, value == null ? "" : value.toString(), 0);
    }

    public static Cell code(@Nullable Object value) {
        return plain(Kind.CODE, value == null ? "" : value.toString(), 0);
    }

    /** A translated text. Its arguments are cells, or are shown as they are. */
    public static Cell label(String key, Object... arguments) {
        List<Cell> cells = Stream.of(arguments)
                .map(each -> each instanceof Cell cell ? cell : text(each))
                .toList();
        return new Cell(Kind.LABEL, key, 0, cells, "", Tone.PLAIN, List.of());
    }

    public static Cell badge(Tone tone, String key, Object... arguments) {
        return label(key, arguments).asBadge(tone);
    }

    /** The translated name of a constant. */
    public static Cell constant(Enum<?> value) {
        return label("enum." + value.getDeclaringClass().getSimpleName() + "." + value.name());
    }

    public static Cell count(long value) {
        return plain(Kind.COUNT, "", (double) value);
    }

    public static Cell bytes(double value) {
        return plain(Kind.BYTES, "", value);
    }

    public static Cell rate(double perSecond) {
        return plain(Kind.RATE, "", perSecond);
    }

    public static Cell seconds(double value) {
        return plain(Kind.SECONDS, "", value);
    }

    /** Nothing is shown for 0. */
    public static Cell time(long epochMs) {
        return epochMs <= 0 ? NONE : plain(Kind.TIME, "", (double) epochMs);
    }

    public static Cell time(@Nullable Instant time) {
        return time == null ? NONE : time(time.toEpochMilli());
    }

    public static Cell meter(long percent) {
        return plain(Kind.METER, "", (double) percent);
    }

    public static Cell buttons(Button... buttons) {
        return new Cell(Kind.BUTTONS, "", 0, List.of(), "", Tone.PLAIN, List.of(buttons));
    }

    /** Selects its row: the value is passed as {@code id} to the actions of the table. */
    public static Cell checkbox(Object value) {
        return plain(Kind.CHECKBOX, value.toString(), 0);
    }

    public Cell to(String link) {
        return new Cell(kind, text, value, arguments, link, tone, buttons);
    }

    public Cell asBadge(Tone shown) {
        return new Cell(Kind.BADGE, text, value, arguments, href, shown, buttons);
    }

    /** Highlights a number unless it is 0. */
    public Cell alarming() {
        return new Cell(kind, text, value, arguments, href, value > 0 ? Tone.WARN : tone, buttons);
    }

    public boolean isNumber() {
        return kind == Kind.COUNT || kind == Kind.BYTES || kind == Kind.RATE || kind == Kind.SECONDS;
    }

    public String style() {
        return kind.name().toLowerCase(Locale.ROOT) + " " + tone.style() + (isNumber() && value == 0 ? " zero" : "")
                + (text.length() > LONG_CHARS ? " long" : "");
    }

    public String isoTime() {
        return Instant.ofEpochMilli((long) value).toString();
    }
}
