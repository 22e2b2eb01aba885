package io.raftmq.broker.web.console.site;

import io.raftmq.broker.web.http.Params;
import io.raftmq.broker.web.http.WebRequest;
import io.raftmq.client.wire.text.Times;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads form fields as the command line reads its options. An empty field is null. */
public final class Inputs {
    private Inputs() {}

    public static @Nullable Integer integer(Params form, String name) {
        return form.optional(name).isEmpty() ? null : form.integer(name, 0, Integer.MAX_VALUE);
    }

    /** Separated by commas. */
    public static List<String> list(Params form, String name) {
        return Stream.of(form.text(name, "").split(",", -1))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    public static @Nullable Instant instant(WebRequest request, Params form, String name) {
        return form.optional(name, times(request)).orElse(null);
    }

    /** A time without a zone is in the browser's zone. */
    public static Function<String, Instant> times(WebRequest request) {
        return text -> Times.parse(text, Clock.system(zone(request)));
    }

    private static ZoneId zone(WebRequest request) {
        try {
            return ZoneId.of(request.cookie("raftmq-zone").orElse("UTC"));
        } catch (DateTimeException unknown) {
            return ZoneOffset.UTC;
        }
    }
}
