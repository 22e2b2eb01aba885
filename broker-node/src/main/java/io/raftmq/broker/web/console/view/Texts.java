package io.raftmq.broker.web.console.view;

import io.raftmq.broker.web.http.WebRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The console's texts in one language. {@code {0}} in a text stands for its first argument. */
public final class Texts {
    public static final Texts ENGLISH = new Texts("en");
    public static final Texts CHINESE = new Texts("zh");
    private static final Pattern ARGUMENT = Pattern.compile("\\{(\\d)}");

    private final String language;
    private final Properties texts = new Properties();

    private Texts(String language) {
        this.language = language;
        String file = "/io/raftmq/broker/web/console/texts_" + language + ".properties";
        try (InputStream in = Objects.requireNonNull(Texts.class.getResourceAsStream(file), file)) {
            texts.load(new InputStreamReader(in, StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The language that the user chose, or else the browser's first. */
    static Texts forRequest(WebRequest request) {
        String wanted = request.cookie("raftmq-language")
                .or(() -> request.header("Accept-Language"))
                .orElse("");
        return wanted.startsWith("zh") ? CHINESE : ENGLISH;
    }

    public String language() {
        return language;
    }

    public Set<String> keys() {
        return texts.stringPropertyNames();
    }

    public String get(String key, List<String> arguments) {
        String text = Objects.requireNonNull(texts.getProperty(key), () -> "the console has no text " + key);
        return arguments.isEmpty()
                ? text
                : ARGUMENT.matcher(text)
                        .replaceAll(found -> Matcher.quoteReplacement(arguments.get(Integer.parseInt(found.group(1)))));
    }
}
