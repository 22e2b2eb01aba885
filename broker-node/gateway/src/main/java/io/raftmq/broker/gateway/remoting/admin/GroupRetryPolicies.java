package io.raftmq.broker.gateway.remoting.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.client.wire.proto.RetryLadder;
import io.raftmq.client.wire.proto.RetryPolicy;
import io.raftmq.meta.model.RetryPolicy.Exponential;
import io.raftmq.meta.model.RetryPolicy.Ladder;
import java.util.Optional;

/** Translates the {@code groupRetryPolicy} of RocketMQ's group configuration. As in RocketMQ, classic consumers do not use it. */
final class GroupRetryPolicies {
    private static final String POLICY = "groupRetryPolicy";
    private static final String CUSTOMIZED = "customizedRetryPolicy";
    private static final String EXPONENTIAL = "exponentialRetryPolicy";

    private GroupRetryPolicies() {}

    /** Empty if the configuration names no delays. The metadata group checks their bounds. */
    static Optional<RetryPolicy> read(JsonNode config) {
        JsonNode policy = config.path(POLICY);
        String type = policy.path("type").asText("CUSTOMIZED");
        RetryPolicy.Builder result = RetryPolicy.newBuilder();
        if (type.equals("EXPONENTIAL")) {
            JsonNode backoff = policy.path(EXPONENTIAL);
            result.getExponentialBuilder()
                    .setInitialMs(backoff.path("initial").asLong(5_000))
                    .setMultiplier(backoff.path("multiplier").asDouble(2))
                    .setMaxMs(backoff.path("max").asLong(7_200_000));
        } else if (type.equals("CUSTOMIZED")) {
            if (policy.path(CUSTOMIZED).hasNonNull("next")) {
                result.setLadder(RetryLadder.getDefaultInstance()); // so that an empty list is refused
            }
            policy.path(CUSTOMIZED)
                    .path("next")
                    .forEach(delay -> result.getLadderBuilder().addDelaysMs(delay.asLong(-1)));
        } else {
            throw new RefusedException(
                    ResponseCode.INVALID_PARAMETER,
                    "the type of a retry policy must be CUSTOMIZED or EXPONENTIAL, not "
                            + RefusedException.quote(type));
        }
        return result.hasLadder() || result.hasExponential() ? Optional.of(result.build()) : Optional.empty();
    }

    static void write(io.raftmq.meta.model.RetryPolicy retry, ObjectNode config) {
        ObjectNode policy = config.putObject(POLICY);
        if (retry instanceof Exponential backoff) {
            policy.put("type", "EXPONENTIAL")
                    .putObject(EXPONENTIAL)
                    .put("initial", backoff.initialMs())
                    .put("multiplier", Math.round(backoff.multiplier()))
                    .put("max", backoff.maxMs());
        } else if (retry instanceof Ladder ladder) {
            ladder.delaysMs()
                    .forEach(policy.put("type", "CUSTOMIZED")
                            .putObject(CUSTOMIZED)
                            .putArray("next")::add);
        }
    }
}
