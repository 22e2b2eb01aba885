package io.raftmq.broker.gateway.grpc;

import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.gateway.common.lease.LeaseConsumer;
import io.raftmq.broker.gateway.common.lease.Sources;
import io.raftmq.broker.gateway.grpc.codec.Names;
import io.raftmq.broker.gateway.grpc.codec.ProtoTimes;
import io.raftmq.broker.gateway.grpc.codec.StatusException;
import io.raftmq.broker.gateway.grpc.codec.Statuses;
import io.raftmq.broker.gateway.grpc.consume.GroupMember;
import io.raftmq.broker.gateway.grpc.consume.LiteAdmission;
import io.raftmq.broker.gateway.grpc.consume.LiteSyncHandler;
import io.raftmq.broker.gateway.grpc.proto.ClientType;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.broker.gateway.grpc.proto.HeartbeatRequest;
import io.raftmq.broker.gateway.grpc.proto.NotifyClientTerminationRequest;
import io.raftmq.broker.gateway.grpc.proto.Settings;
import io.raftmq.broker.gateway.grpc.proto.StatusOnly;
import io.raftmq.broker.gateway.grpc.proto.Subscription;
import io.raftmq.broker.gateway.grpc.proto.SubscriptionEntry;
import io.raftmq.broker.gateway.grpc.proto.TelemetryCommand;
import io.raftmq.broker.gateway.grpc.route.RoutedTopics;
import io.raftmq.broker.gateway.grpc.route.SpareEndpoints;
import io.raftmq.broker.gateway.grpc.send.Publisher;
import io.raftmq.broker.gateway.grpc.session.Client;
import io.raftmq.broker.gateway.grpc.session.DuplicateIds;
import io.raftmq.broker.gateway.grpc.session.Methods;
import io.raftmq.broker.gateway.grpc.session.RefusalReports;
import io.raftmq.broker.gateway.grpc.session.Rpc;
import io.raftmq.client.wire.FilterSyntax;
import io.raftmq.meta.model.GroupSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Telemetry, Heartbeat and NotifyClientTermination: a client's start, life and end. */
final class ClientHandlers {
    /** Clients wait 3 s for their settings, newer ones their request timeout too. A slower subscription completes afterwards. */
    private static final long MIN_SUBSCRIBE_WAIT_MS = 1_500;

    private static final long MAX_SUBSCRIBE_WAIT_MS = 15_000;

    private ClientHandlers() {}

    static void register(Methods methods) {
        methods.stream("Telemetry", TelemetryCommand.parser(), ClientHandlers::telemetry);
        methods.unary("Heartbeat", HeartbeatRequest.parser(), ClientHandlers::heartbeat);
        methods.unary(
                "NotifyClientTermination",
                NotifyClientTerminationRequest.parser(),
                (rpc, request) -> terminate(rpc.client()));
    }

    /** Any call keeps a client alive. */
    private static CompletableFuture<StatusOnly> heartbeat(Rpc rpc, HeartbeatRequest request) {
        Client client = rpc.client();
        LiteAdmission.noteType(client, request.getClientType());
        if (request.getClientType() == ClientType.PRODUCER && client.isPython()) {
            // After it has changed nodes, its settings take up to ten minutes.
            RoutedTopics.of(client).names().forEach(Publisher.of(client)::declare);
            SpareEndpoints.enable(client);
        }
        return request.getGroup().getName().isEmpty() || request.getClientType() == ClientType.PRODUCER
                ? CompletableFuture.completedFuture(Statuses.ONLY_OK)
                : client.requireGroup(client.names().group(request.getGroup())).thenApply(allowed -> Statuses.ONLY_OK);
    }

    private static CompletableFuture<StatusOnly> terminate(Client client) {
        GroupMember member = client.roleIfAny(GroupMember.class);
        client.terminate();
        return member == null
                ? CompletableFuture.completedFuture(Statuses.ONLY_OK)
                : CompletableFuture.allOf(
                                LiteSyncHandler.leave(member), member.consumer().leave())
                        .thenApply(left -> Statuses.ONLY_OK);
    }

    private static CompletableFuture<?> telemetry(Rpc stream, TelemetryCommand command) {
        if (!command.hasSettings() || !stream.client().addTelemetry(stream)) {
            return CompletableFuture.completedFuture(true);
        }
        Settings settings = command.getSettings();
        return switch (settings.getClientType()) {
            case PRODUCER -> producer(stream, settings);
            case PUSH_CONSUMER, SIMPLE_CONSUMER, LITE_PUSH_CONSUMER, LITE_SIMPLE_CONSUMER ->
                CompletableFuture.completedFuture(settings)
                        .thenCompose(same -> consumer(stream, settings))
                        .whenComplete((done, thrown) -> report(stream.client(), settings, "", thrown));
            case PULL_CONSUMER ->
                throw new StatusException(
                        Code.NOT_IMPLEMENTED,
                        "RaftMQ does not serve a " + settings.getClientType() + "; use a push or simple consumer");
            case CLIENT_TYPE_UNSPECIFIED, UNRECOGNIZED ->
                throw new StatusException(Code.UNRECOGNIZED_CLIENT_TYPE, "the settings name no known client type");
        };
    }

    private static CompletableFuture<?> producer(Rpc stream, Settings settings) {
        Client client = stream.client();
        RoutedTopics.of(client).markProducer();
        Publisher publisher = Publisher.of(client);
        settings.getPublishing()
                .getTopicsList()
                .forEach(topic -> publisher.declare(client.names().topic(topic)));

        stream.write(ClientSettings.ofProducer(
                settings, client.server().node().config().net().maxFrameBytes()));
        return CompletableFuture.completedFuture(true);
    }

    /** A consumer whose subscription is refused still starts. Its receives report why. */
    private static CompletableFuture<Void> consumer(Rpc stream, Settings settings) {
        Client client = stream.client();
        String group = client.names().group(settings.getSubscription().getGroup());
        List<String> named = settings.getSubscription().getSubscriptionsList().stream()
                .map(entry -> client.names().topic(entry.getTopic()))
                .toList();
        CompletableFuture<?> admitted = client.requireGroup(group)
                .thenCompose(allowed -> LiteAdmission.checkSettings(client, settings.getClientType(), group, named));
        return admitted.thenCompose(allowed -> {
            Map<String, String> filters = filters(client, settings);
            if (named.isEmpty() && LiteAdmission.isLite(settings.getClientType())) {
                filters.put(LiteAdmission.bindingOf(client.image(), group).topic(), FilterSyntax.ALL);
            }
            GroupMember member = GroupMember.of(client, group);

            client.role(DuplicateIds.class, DuplicateIds::new).declared(group, settings);
            CompletableFuture<Boolean> subscribed = new CompletableFuture<>();
            var unused = member.declare(filters, isPush(settings))
                    .handle((done, thrown) -> {
                        report(client, settings, "", thrown);
                        return member.consumer();
                    })
                    .thenCompose(consumer -> RoutedTopics.of(client).consumeWith(consumer, named))
                    .whenComplete((done, thrown) -> subscribed.complete(true));
            long waitMs = Math.max(
                    MIN_SUBSCRIBE_WAIT_MS,
                    Math.min(MAX_SUBSCRIBE_WAIT_MS, ProtoTimes.millis(settings.getRequestTimeout()) / 2));
            var timeout = client.later(waitMs, () -> subscribed.complete(false));
            return subscribed.thenRun(() -> {
                timeout.cancel(false);

                client.role(SettingsUpdates.class, SettingsUpdates::new).send(settings);
            });
        });
    }

    /**
     * The valid subscriptions. Clients hide why their settings were refused, but a simple consumer's receive throws with the reason.
     * A push consumer hides that too, so it must not start if it has no valid subscription.
     */
    private static Map<String, String> filters(Client client, Settings settings) {
        Map<String, String> filters = new HashMap<>();
        int left = settings.getSubscription().getSubscriptionsCount();
        for (SubscriptionEntry entry : settings.getSubscription().getSubscriptionsList()) {
            String topic = client.names().topic(entry.getTopic());
            try {
                String filter =
                        Names.filter(entry.getExpression(), client.image().featureLevel());
                LeaseConsumer.checkFilter(Sources.subscribed(client.image(), topic), filter);
                filters.put(topic, filter);
            } catch (StatusException | CallFailedException invalid) {
                if (--left == 0 && isPush(settings)) {
                    throw invalid;
                }
                report(client, settings, topic, invalid);
            }
        }
        return filters;
    }

    private static boolean isPush(Settings settings) {
        return settings.getClientType() == ClientType.PUSH_CONSUMER
                || settings.getClientType() == ClientType.LITE_PUSH_CONSUMER;
    }

    private static void report(Client client, Settings settings, String topic, @Nullable Throwable thrown) {
        if (thrown != null) {
            RefusalReports.report(
                    client, client.names().unchecked(settings.getSubscription().getGroup()), topic, thrown);
        }
    }

    /** Sends a consumer its settings again when its group's have changed. */
    private static final class SettingsUpdates implements Client.Role {
        private final Client client;
        private Settings asked = Settings.getDefaultInstance();
        private GroupSettings sent = GroupSettings.DEFAULT;

        SettingsUpdates(Client client) {
            this.client = client;
        }

        void send(Settings settings) {
            // The rest may be as large as a frame, and no longer counts against the request memory.
            asked = Settings.newBuilder()
                    .setClientType(settings.getClientType())
                    .setSubscription(Subscription.newBuilder()
                            .setGroup(Names.echo(settings.getSubscription().getGroup())))
                    .build();
            Rpc stream = client.telemetry();
            if (stream != null) {
                sent = current();
                stream.write(ClientSettings.ofConsumer(settings, sent));
            }
        }

        @Override
        public void tick() {
            if (!sent.equals(current())) {
                send(asked);
            }
        }

        private GroupSettings current() {
            return client.image()
                    .settingsOf(client.names().unchecked(asked.getSubscription().getGroup()));
        }
    }
}
