package io.raftmq.broker.access;

import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.ScrubRequest;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Supplier;

/** The requests that the observe grant allows: those that return figures and names, read no message, and change nothing. */
public final class Observation {
    private static final Set<ApiKey> APIS = EnumSet.of(
            ApiKey.PING,
            ApiKey.METADATA,
            ApiKey.LIST_OFFSETS,
            ApiKey.FETCH_OFFSET,
            ApiKey.LIST_GROUPS,
            ApiKey.DESCRIBE_GROUP,
            ApiKey.LIST_REFUSALS,
            ApiKey.DESCRIBE_PARTITION,
            ApiKey.GROUP_LEDGER,
            ApiKey.LIST_CLIENTS,
            ApiKey.LIST_PRODUCERS,
            ApiKey.LIST_QUOTAS,
            ApiKey.PLAN_REBALANCE,
            ApiKey.LIST_TIMERS,
            ApiKey.LIST_TRANSACTIONS,
            ApiKey.NODE_STATS);

    private Observation() {}

    /** @param scrub gives the header of a SCRUB request, which only reports unless it starts a pass */
    public static boolean includes(ApiKey api, Supplier<Object> scrub) {
        return APIS.contains(api)
                || (api == ApiKey.SCRUB && scrub.get() instanceof ScrubRequest request && !request.getStart());
    }
}
