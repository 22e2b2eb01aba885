package io.raftmq.broker.web.rest;

import io.raftmq.client.Quota;
import io.raftmq.client.ops.json.AccessJson;
import io.raftmq.client.ops.json.ResultJson;
import java.util.List;
import java.util.stream.Stream;

/** Rate limits of topics, groups and clients. */
final class QuotaRoutes {

    private static final String QUOTA = "/quotas/{kind}/{name}";

    private QuotaRoutes() {}

    static void addTo(Operations api) {
        api.observe("listQuotas", "/quotas", "Lists the quotas")
                .returnsPage(
                        AccessJson.QUOTA,
                        in -> Page.of(
                                in, in.admin().listQuotas(), quota -> Page.key(quota.kind(), quota.name()), List.of()));

        api.change(
                        "setQuota",
                        "PUT",
                        QUOTA,
                        "Sets the quota of a `topic`, `group` or `client`; omitted rates are unlimited")
                .with("sendMessages:int", "Messages sent per second")
                .with("sendBytes:size", "Bytes sent per second")
                .with("receiveMessages:int", "Messages received per second")
                .with("receiveBytes:size", "Bytes received per second")
                .returns(AccessJson.QUOTA, in -> {
                    Quota quota = in.values().quota(kind(in), in.request().path("name"));
                    in.admin().setQuota(quota);
                    return quota;
                });
        api.change("deleteQuota", "DELETE", QUOTA, "Deletes a quota").returns(ResultJson.DELETED, in -> {
            in.admin().deleteQuota(kind(in), in.request().path("name"));
            return in.request().path("name");
        });
    }

    private static Quota.Kind kind(Input in) {
        return Stream.of(Quota.Kind.values())
                .filter(kind -> kind.name().equalsIgnoreCase(in.request().path("kind")))
                .findFirst()
                .orElseThrow(() -> Input.invalid("kind", "must be topic, group or client"));
    }
}
