package io.raftmq.broker.web.rest;

import io.raftmq.client.Quota;
import io.raftmq.client.cli.CliModels;
import io.raftmq.client.cli.support.Json;
import java.util.List;
import java.util.stream.Stream;

/** Rate limits of topics, groups and clients. */
final class QuotaRoutes {

    private static final String QUOTA = "/quotas/{kind}/{name}";

    private QuotaRoutes() {}

    static void addTo(Operations api) {
        api.observe("listQuotas", "/quotas", "Lists the quotas")
                .returnsPage(
                        "Quota",
                        in -> Page.of(
                                in,
                                in.admin().listQuotas(),
                                quota -> Page.key(quota.kind(), quota.name()),
                                CliModels::quota,
                                List.of()));
        api.change(
                        "setQuota",
                        "PUT",
                        QUOTA,
                        "Sets the quota of a `topic`, `group` or `client`; omitted rates are unlimited")
                .with("sendMessages:int", "Messages sent per second")
                .with("sendBytes:size", "Bytes sent per second")
                .with("receiveMessages:int", "Messages received per second")
                .with("receiveBytes:size", "Bytes received per second")
                .returns("Quota", in -> {
                    Quota quota = new Quota(
                            kind(in),
                            in.request().path("name"),
                            in.count("sendMessages"),
                            in.byteRate("sendBytes"),
                            in.count("receiveMessages"),
                            in.byteRate("receiveBytes"));
                    in.admin().setQuota(quota);
                    return CliModels.quota(quota);
                });
        api.change("deleteQuota", "DELETE", QUOTA, "Deletes a quota").returns("deleted", in -> {
            in.admin().deleteQuota(kind(in), in.request().path("name"));
            return Json.map("deleted", in.request().path("name"));
        });
    }

    private static Quota.Kind kind(Input in) {
        return Stream.of(Quota.Kind.values())
                .filter(kind -> kind.name().equalsIgnoreCase(in.request().path("kind")))
                .findFirst()
                .orElseThrow(() -> Input.invalid("kind", "must be topic, group or client"));
    }
}
