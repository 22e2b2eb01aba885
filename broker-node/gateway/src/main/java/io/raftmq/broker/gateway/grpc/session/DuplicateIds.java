package io.raftmq.broker.gateway.grpc.session;

import io.raftmq.broker.gateway.common.lease.LeaseConsumer;
import io.raftmq.broker.gateway.grpc.proto.Settings;
import io.raftmq.broker.metrics.Refusal;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reports two consumers of a group that use one client id on this node. One client may have several connections, so only settings
 * that contradict each other show a second process. Owned by the client's event loop.
 */
public final class DuplicateIds implements Client.Role {
    /** A client's other connections get the same settings within this time. */
    private static final int FIRST_CHECK_SECONDS = 3;

    private static final int REPEAT_SECONDS = 60;

    /** Hashes, since settings may be large. */
    record Declared(String group, int process, Set<Integer> subscriptions) {
        /** A newer connection may know of more topics. */
        boolean contradicts(@Nullable Declared other) {
            return other != null
                    && group.equals(other.group)
                    && (process != other.process
                            || !(subscriptions.containsAll(other.subscriptions)
                                    || other.subscriptions.containsAll(subscriptions)));
        }
    }

    private final Client client;
    private int secondsLeft;

    public DuplicateIds(Client client) {
        this.client = client;
    }

    public void declared(String group, Settings settings) {
        client.declared = new Declared(
                group,
                Objects.hash(settings.getClientTypeValue(), settings.getUserAgent()),
                settings.getSubscription().getSubscriptionsList().stream()
                        .limit(LeaseConsumer.MAX_TOPICS)
                        .map(Object::hashCode)
                        .collect(Collectors.toUnmodifiableSet()));
        secondsLeft = FIRST_CHECK_SECONDS;
    }

    @Override
    public void tick() {
        Declared own = client.declared;
        if (own == null || secondsLeft == 0 || --secondsLeft > 0) {
            return;
        }
        for (Client other : client.server().clients()) {
            if (other.id().equals(client.id()) && own.contradicts(other.declared)) {
                RefusalReports.report(
                        client,
                        Refusal.Kind.DUPLICATE_CLIENT,
                        own.group,
                        "",
                        "the consumers at " + client.describe().getAddress() + " and "
                                + other.describe().getAddress()
                                + " have the same client id and different settings; both are served");
                secondsLeft = REPEAT_SECONDS;
                return;
            }
        }
    }
}
