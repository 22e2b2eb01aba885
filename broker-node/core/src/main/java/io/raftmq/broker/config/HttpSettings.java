package io.raftmq.broker.config;

import java.util.List;

/** Reads and checks the {@code http.*} settings other than the port. */
final class HttpSettings {
    private HttpSettings() {}

    static BrokerConfig.Http read(SettingValues values) {
        String tls = values.oneOf(Setting.HTTP_TLS, List.of("off", "auto", "accept", "require"));
        if (tls.equals("accept") || tls.equals("require")) {
            for (Setting file : List.of(Setting.CLIENT_TLS_CERTIFICATE, Setting.CLIENT_TLS_KEY)) {
                if (values.text(file).isEmpty()) {
                    values.problem(file, "is required with http.tls=" + tls);
                }
            }
        }
        boolean login =
                values.oneOf(Setting.HTTP_MONITORING, List.of("open", "login")).equals("login");
        if (login && values.text(Setting.ACCESS).equals("off")) {
            values.problem(Setting.HTTP_MONITORING, "login needs users: set access=accept or access=require");
        }
        return new BrokerConfig.Http(
                tls,
                values.oneOf(Setting.HTTP_ADMIN, List.of("false", "auto", "true")),
                values.names(Setting.HTTP_HOSTS),
                login,
                values.integer(Setting.HTTP_MAX_CONNECTIONS),
                values.integer(Setting.HTTP_MAX_REQUEST));
    }
}
