package io.raftmq.broker.web.console.view;

import io.raftmq.broker.web.http.WebRequest;
import io.raftmq.client.wire.Printable;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** What a template needs besides the page: the user's language, theme and permissions. */
public final class View {
    private static final DateTimeFormatter UTC = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss 'UTC'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);
    private static final List<String> BYTE_UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB", "PiB");

    public final WebRequest request;
    public final int nodeId;
    public final String assetVersion;
    private final Texts texts;

    public View(WebRequest request, int nodeId, String assetVersion) {
        this.request = request;
        this.nodeId = nodeId;
        this.assetVersion = assetVersion;
        texts = Texts.forRequest(request);
    }

    public String language() {
        return texts.language();
    }

    public String theme() {
        return request.cookie("raftmq-theme")
                .filter(Set.of("light", "dark")::contains)
                .orElse("system");
    }

    public boolean may(Permission permission) {
        return permission.isGranted(request);
    }

    /** Links to pages that the user may not open are shown as text. */
    public boolean mayFollow(String href) {
        return !href.isEmpty()
                && may(
                        href.startsWith("/messages") || href.startsWith("/dead-letters/")
                                ? Permission.READ_BODIES
                                : Permission.OBSERVE);
    }

    public String text(String key, Object... arguments) {
        return format(Cell.label(key, arguments));
    }

    public String format(Cell cell) {
        double value = cell.value();
        return switch (cell.kind()) {
            case TEXT, CODE, CHECKBOX, BUTTONS -> cell.text().isEmpty() ? "–" : Printable.line(cell.text());
            case LABEL, BADGE ->
                texts.get(
                        cell.text(), cell.arguments().stream().map(this::format).toList());
            case COUNT -> number(value, 0);
            case RATE -> text("unit.perSecond", number(value, value > 0 && value < 100 ? 1 : 0));
            case BYTES -> size(value);
            case SECONDS -> duration(value);
            case TIME -> UTC.format(Instant.ofEpochMilli((long) value));
            case METER -> number(value, 0) + "%";
        };
    }

    private static String number(double value, int decimals) {
        return String.format(Locale.ROOT, decimals == 0 ? "%,.0f" : "%,.1f", value);
    }

    private static String size(double bytes) {
        int unit = 0;
        double scaled = bytes;
        for (; scaled >= 1_024 && unit < BYTE_UNITS.size() - 1; unit++) {
            scaled /= 1_024;
        }
        return number(scaled, unit > 0 && scaled < 100 ? 1 : 0) + " " + BYTE_UNITS.get(unit);
    }

    private String duration(double seconds) {
        if (seconds < 0) {
            return text("unit.unlimited");
        } else if (seconds > 0 && seconds < 1) {
            return text("unit.milliseconds", number(seconds * 1_000, 0));
        } else if (seconds < 120) {
            return text("unit.seconds", number(seconds, 0));
        } else if (seconds < 7_200) {
            return text("unit.minutes", number(seconds / 60, 0));
        } else if (seconds < 172_800) {
            return text("unit.hours", number(seconds / 3_600, 0));
        }
        return text("unit.days", number(seconds / 86_400, 0));
    }
}
