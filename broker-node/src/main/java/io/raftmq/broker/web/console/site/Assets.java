package io.raftmq.broker.web.console.site;

import io.raftmq.broker.web.http.HttpError;
import io.raftmq.broker.web.http.WebResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.zip.CRC32;

/** The static files. Their URLs carry a checksum, so that browsers keep them until a release changes them. */
final class Assets {
    private static final String OWN = "/io/raftmq/broker/web/console/";
    private static final String SCRIPT = "text/javascript; charset=utf-8";
    private static final String STYLE = "text/css; charset=utf-8";
    private static final String UPLOT = uplotDirectory();
    private static final Map<String, WebResponse> FILES = new TreeMap<>(Map.of(
            "console.css", WebResponse.of(STYLE, read(OWN + "console.css")),
            "console.js", WebResponse.of(SCRIPT, read(OWN + "console.js")),
            "charts.js", WebResponse.of(SCRIPT, read(OWN + "charts.js")),
            "logo.svg", WebResponse.of("image/svg+xml", read(OWN + "logo.svg")),
            "uplot.css", WebResponse.of(STYLE, read(UPLOT + "uPlot.min.css")),
            "uplot.js", WebResponse.of(SCRIPT, read(UPLOT + "uPlot.iife.min.js"))));
    static final String VERSION = checksum();

    private Assets() {}

    static WebResponse serve(String name) {
        WebResponse file = FILES.get(name);
        if (file == null) {
            throw HttpError.notFound("nothing is served at this path");
        }
        return file.withHeader("Cache-Control", "max-age=86400");
    }

    private static String uplotDirectory() {
        String pom = new String(read("/META-INF/maven/org.webjars.npm/uplot/pom.properties"), StandardCharsets.UTF_8);
        return "/META-INF/resources/webjars/uplot/" + pom.replaceFirst("(?s).*version=(\\S+).*", "$1") + "/dist/";
    }

    private static String checksum() {
        CRC32 crc = new CRC32();
        FILES.values().forEach(file -> crc.update(file.body()));
        return Long.toHexString(crc.getValue());
    }

    private static byte[] read(String resource) {
        try (InputStream in = Objects.requireNonNull(Assets.class.getResourceAsStream(resource), resource)) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
