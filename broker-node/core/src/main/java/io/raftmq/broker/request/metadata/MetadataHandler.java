package io.raftmq.broker.request.metadata;

import io.raftmq.broker.access.Access;
import io.raftmq.broker.access.Principal;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.cluster.MetaFailures;
import io.raftmq.broker.replica.runtime.Partitions;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.InvalidRequestException;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.CreateTopicRequest;
import io.raftmq.client.wire.proto.Failure;
import io.raftmq.client.wire.proto.MetadataRequest;
import io.raftmq.client.wire.proto.MetadataResponse;
import io.raftmq.client.wire.proto.TopicInfo;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.RouteAnswers;
import io.raftmq.meta.runtime.MetadataService;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * METADATA: nodes, topics and leaders, from this node's own image and what its replicas heard since; creates topics asked
 * for, if the cluster does that. That a topic is unknown is said only by an image as new as the metadata leader's: this node
 * may not have heard yet of one that was created through another.
 */
final class MetadataHandler implements ApiHandler<MetadataRequest> {
    private static final int MAX_TOPICS = 1_000;
    private static final int MAX_CREATED = 16;
    private static final Duration CATCH_UP = Duration.ofSeconds(2);

    private final MetadataService meta;
    private final CreateTopicHandler topics;
    private final Partitions partitions;

    MetadataHandler(MetadataService meta, CreateTopicHandler topics, Partitions partitions) {
        this.meta = meta;
        this.topics = topics;
        this.partitions = partitions;
    }

    @Override
    public void handle(Call call, MetadataRequest request) {
        InvalidRequestException.require(
                request.getTopicsCount() <= MAX_TOPICS, "a request may name at most " + MAX_TOPICS + " topics");
        MetadataImage image = meta.image();
        Principal who = call.caller().session().principal();
        Predicate<String> sees = Access.sees(who, image);
        List<String> missing = request.getTopicsList().stream()
                .filter(name -> !sees.test(name) || image.topic(name).isEmpty())
                .distinct()
                .toList();
        if (missing.isEmpty()) {
            answer(call, request, image, ErrorCode.UNKNOWN_TOPIC, Map.of());
        } else if (request.getAutoCreate() && image.settings().autoCreateTopics()) {
            Map<String, String> refusals = new ConcurrentHashMap<>();
            boolean maySeeAll = missing.stream().allMatch(Access.uses(who, image));
            (maySeeAll ? CompletableFuture.completedFuture(image) : upToDate()) // he may have been allowed a moment ago
                    .thenCompose(newest -> create(missing, Access.uses(who, newest), newest, refusals))
                    .whenComplete((done, thrown) -> answerUpToDate(call, request, refusals));
        } else {
            answerUpToDate(call, request, Map.of());
        }
    }

    /**
     * Completes when each is created, or cannot be: that one is answered as unknown, in its own entry.
     *
     * @param refusals is given the reason for each topic that the nodes have no capacity for
     */
    private CompletableFuture<Void> create(
            List<String> names, Predicate<String> sees, MetadataImage image, Map<String, String> refusals) {
        return CompletableFuture.allOf(names.stream()
                .filter(name -> sees.test(name) && image.topic(name).isEmpty())
                .limit(MAX_CREATED)
                .map(name -> topics.create(CreateTopicRequest.newBuilder()
                                .setName(name)
                                .setPartitions(image.settings().defaultPartitions())
                                .build())
                        .exceptionally(thrown -> {
                            Failure failure = MetaFailures.of(thrown, image);
                            if (failure.getCode() == ErrorCode.INVALID_PLACEMENT.id()) {
                                refusals.put(name, failure.getMessage());
                            }
                            return null;
                        }))
                .toArray(CompletableFuture<?>[]::new));
    }

    private void answerUpToDate(Call call, MetadataRequest request, Map<String, String> refusals) {
        var unused = upToDate().whenComplete((image, thrown) -> {
            if (thrown == null) {
                answer(call, request, image, ErrorCode.UNKNOWN_TOPIC, refusals);
            } else {
                answer(call, request, meta.image(), ErrorCode.NOT_META_LEADER, refusals);
            }
        });
    }

    private CompletableFuture<MetadataImage> upToDate() {
        return meta.upToDate().orTimeout(CATCH_UP.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void answer(
            Call call, MetadataRequest request, MetadataImage image, ErrorCode missing, Map<String, String> refusals) {
        MetadataResponse answer = RouteAnswers.metadata(
                image,
                request.getTopicsList(),
                Access.sees(call.caller().session().principal(), image),
                missing,
                meta.leaderNode(),
                partitions::leaderHeard);
        call.answer(refusals.isEmpty() ? answer : withRefusals(answer, refusals));
    }

    private static MetadataResponse withRefusals(MetadataResponse answer, Map<String, String> refusals) {
        MetadataResponse.Builder changed = answer.toBuilder();
        for (TopicInfo.Builder topic : changed.getTopicsBuilderList()) {
            String why = refusals.get(topic.getName());
            if (why != null && topic.getError() == ErrorCode.UNKNOWN_TOPIC.id()) {
                topic.setError(ErrorCode.INVALID_PLACEMENT.id()).setErrorMessage(why);
            }
        }
        return changed.build();
    }
}
