package io.raftmq.broker.request.audit;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.protobuf.UnknownFieldSet;
import io.raftmq.broker.access.Principal;
import io.raftmq.broker.access.Rights;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.Caller;
import io.raftmq.broker.config.LiveKeys;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.AlterConfigRequest;
import io.raftmq.client.wire.proto.AlterQuotaRequest;
import io.raftmq.client.wire.proto.AlterUserRequest;
import io.raftmq.client.wire.proto.CopyProgressRequest;
import io.raftmq.client.wire.proto.CreateTopicRequest;
import io.raftmq.client.wire.proto.EndTransactionRequest;
import io.raftmq.client.wire.proto.PromoteSiteRequest;
import io.raftmq.client.wire.proto.RebalanceRequest;
import io.raftmq.client.wire.proto.RestoreMetadataRequest;
import io.raftmq.client.wire.proto.ScrubRequest;
import io.raftmq.client.wire.text.Secrets;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Which requests to an audited API are administrative changes, and how each is described. */
final class AuditedApis {
    private AuditedApis() {}

    /** The call's header if it asks for an administrative change, else null. */
    static @Nullable Message change(ApiKey<?, ?> api, Call call, MetadataImage image) {
        if (!api.isAudited() || (api == ApiKey.CANCEL_TIMER && !isOperator(call.caller(), image))) {
            return null;
        }
        Message header = call.header(api.request());
        boolean routine = header instanceof PromoteSiteRequest // recorded once it has an outcome
                || (header instanceof ScrubRequest scrub && !scrub.getStart())
                || (header instanceof RestoreMetadataRequest restore
                        && restore.getName().isEmpty()
                        && !restore.hasCluster())
                || (header instanceof EndTransactionRequest end && !end.getOperator())
                || (header instanceof CopyProgressRequest copy
                        && !copy.getDryRunTarget().isEmpty());
        return routine ? null : header;
    }

    /** Applications cancel timers at a rate that would push everything else out of the log. */
    private static boolean isOperator(Caller caller, MetadataImage image) {
        Principal user = caller.session().principal();
        Rights rights = user == null ? null : user.in(image);
        return caller.clientId().equals("http") || (rights != null && rights.isAdministrator());
    }

    static String target(Message header, MetadataImage image) {
        if (header instanceof AlterUserRequest user) {
            return "user " + user.getName();
        } else if (header instanceof RestoreMetadataRequest restore && restore.hasCluster()) {
            return "cluster";
        } else if (header instanceof AlterQuotaRequest quota) {
            return "quota " + quota.getQuota().getName();
        } else if (header instanceof AlterConfigRequest config && config.getNodeId() == 0) {
            return "cluster";
        }
        List<String> parts = new ArrayList<>();
        for (FieldDescriptor field : header.getDescriptorForType().getFields()) {
            Object value = header.getField(field);
            switch (field.getName()) {
                case "name", "topic" -> parts.add("topic " + value);
                case "topic_uid" ->
                    parts.add("topic "
                            + image.topic((Long) value).map(Topic::name).orElse("with uid " + value));
                case "group", "target" -> parts.add("group " + value);
                case "partition" -> parts.add("partition " + value);
                case "site" -> parts.add("site " + value);
                case "node_id" -> parts.add("node " + value);
                default -> {}
            }
        }
        return parts.isEmpty() ? "cluster" : String.join(", ", parts);
    }

    /** Only fields known to this version, so that a newer client's secrets stay out too. */
    static String details(Message header) {
        Message.Builder shown = header.toBuilder().setUnknownFields(UnknownFieldSet.getDefaultInstance());
        String secrets = "";
        if (shown instanceof AlterUserRequest.Builder user) {
            secrets = (user.hasVerifier() ? " (new password)" : "")
                    + (user.getSigningSecret().isEmpty()
                                    && user.getSealedSecret().isEmpty()
                            ? ""
                            : " (new signing secret)");
            user.clearVerifier().clearSigningSecret().clearSealedSecret().clearReplacesSealedSecret();
        } else if (shown instanceof AlterConfigRequest.Builder config) {
            // Only the values of live settings are known not to be secrets. A refused change is recorded too.
            config.getChangesBuilderList().stream()
                    .filter(change -> !LiveKeys.isLive(change.getKey()))
                    .forEach(change -> change.setValue(Secrets.HIDDEN));
        } else if (shown instanceof CreateTopicRequest.Builder topic) {
            topic.clearCreation();
        } else if (shown instanceof RebalanceRequest.Builder rebalance) {
            return "moves: " + rebalance.getMovesCount() + " max_concurrent: " + rebalance.getMaxConcurrent();
        }
        return TextFormat.printer()
                        .emittingSingleLine(true)
                        .printToString(shown)
                        .strip()
                + secrets;
    }
}
