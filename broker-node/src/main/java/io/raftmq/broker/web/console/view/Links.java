package io.raftmq.broker.web.console.view;

import io.raftmq.broker.web.http.Params;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/** The console's URLs. */
public final class Links {
    public static final String ACTIONS = "/actions/";

    private Links() {}

    public static String node(Object id) {
        return "/nodes/" + encode(id);
    }

    public static String topic(String name) {
        return "/topics/" + encode(name);
    }

    public static String group(String name) {
        return "/groups/" + encode(name);
    }

    public static String deadLetters(String group) {
        return "/dead-letters/" + encode(group);
    }

    public static String message(Object id) {
        return "/messages/" + encode(id);
    }

    /** Adds a query of alternating names and values. Empty values are left out. */
    public static String with(String path, Object... pairs) {
        StringBuilder url = new StringBuilder(path);
        for (int i = 0; i < pairs.length; i += 2) {
            if (!pairs[i + 1].toString().isEmpty()) {
                url.append(url.indexOf("?") < 0 ? '?' : '&')
                        .append(encode(pairs[i]))
                        .append('=')
                        .append(encode(pairs[i + 1]));
            }
        }
        return url.toString();
    }

    /** The path with the request's query, in which some parameters are replaced. */
    public static String changed(String path, Params query, Map<String, String> changes) {
        String url = path;
        for (String name : query.names()) {
            if (!changes.containsKey(name)) {
                url = with(url, name, query.text(name, ""));
            }
        }
        for (Map.Entry<String, String> change : new TreeMap<>(changes).entrySet()) {
            url = with(url, change.getKey(), change.getValue());
        }
        return url;
    }

    private static String encode(Object value) {
        return URLEncoder.encode(value.toString(), StandardCharsets.UTF_8).replace("+", "%20");
    }
}
