package io.raftmq.client.cli;

import io.raftmq.client.Admin;
import io.raftmq.client.AuditPage;
import io.raftmq.client.ClaimResult;
import io.raftmq.client.ClientConnection;
import io.raftmq.client.ClusterDescription;
import io.raftmq.client.ClusterSettings;
import io.raftmq.client.DeadLetter;
import io.raftmq.client.Diagnosis;
import io.raftmq.client.GroupCopy;
import io.raftmq.client.GroupSettings;
import io.raftmq.client.MessageTrace;
import io.raftmq.client.MessageView;
import io.raftmq.client.MoveProgress;
import io.raftmq.client.NodeSettings;
import io.raftmq.client.OffsetMove;
import io.raftmq.client.OpenTransaction;
import io.raftmq.client.PartitionUsage;
import io.raftmq.client.PendingTimer;
import io.raftmq.client.ProducerAudit;
import io.raftmq.client.Quota;
import io.raftmq.client.RebalancePlan;
import io.raftmq.client.RetryPolicy;
import io.raftmq.client.ScrubStatus;
import io.raftmq.client.SettingsChange;
import io.raftmq.client.TopicDescription;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.User;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.cli.support.Units;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.TypeConversionException;

/**
 * The command line's JSON objects and value syntax, shared with the broker's HTTP API so that both use the same keys. Results are
 * maps, lists and plain values. Internal: not part of the client's API.
 */
public final class CliModels {

    private CliModels() {}

    public static Object diagnosis(Diagnosis diagnosis) {
        return DoctorCommand.json(diagnosis);
    }

    public static Object cluster(ClusterDescription cluster, Map<Integer, String> versions) {
        Map<?, ?> json = new LinkedHashMap<>(
                (Map<?, ?>) Descriptions.cluster(cluster, versions, List.of()).json());
        json.remove("partitions");
        return json;
    }

    public static Object clusterSettings(ClusterSettings settings) {
        return Descriptions.settings(settings).json();
    }

    public static Object auditLog(AuditPage page) {
        return Objects.requireNonNull(((Map<?, ?>) AuditLogText.of(page).json()).get("entries"));
    }

    public static Object topic(TopicDescription topic) {
        return Descriptions.topic(topic).json();
    }

    public static Object topic(TopicDescription topic, List<PartitionUsage> usage) {
        return new Usage(usage).addedTo(Descriptions.topic(topic)).json();
    }

    public static Object groupSettings(GroupSettings settings) {
        return Descriptions.json(settings);
    }

    /** Also describes a group that only commits offsets. */
    public static Object describeGroup(Admin admin, String group, @Nullable String topic) {
        return GroupCommand.described(admin, group, topic, filter -> {}).json();
    }

    public static Object groupLedger(Admin admin, String group, @Nullable String topic) {
        return new LedgerText(GroupCommand.readLedger(admin, group, topic), false).json();
    }

    /** Also deletes a group that only commits offsets. */
    public static void deleteGroup(Admin admin, String group) {
        GroupCommand.deleteWithOffsets(admin, group);
    }

    /** Runs a reset, and returns the positions before and after it. */
    public static List<OffsetMove> reset(
            Admin admin, String group, String topic, Supplier<Map<TopicPartition, Long>> reset) {
        return ResetRun.apply(admin, group, topic, reset);
    }

    public static Object moves(List<OffsetMove> moves, boolean dryRun) {
        return ResetRun.shown(moves, dryRun).json();
    }

    public static Object copies(List<GroupCopy> copies) {
        return Positions.copied(copies).json();
    }

    public static Object message(MessageView message) {
        return ConsumeOutput.json(message);
    }

    public static Object trace(MessageTrace trace) {
        return TraceText.json(trace);
    }

    public static Object deadLetter(DeadLetter letter) {
        return DeadLetterCommand.json(letter);
    }

    public static Object timer(PendingTimer timer) {
        return TimerCommand.json(timer);
    }

    public static Object transaction(OpenTransaction transaction) {
        return TransactionCommand.json(transaction);
    }

    public static Object lossAudit(List<ProducerAudit> found) {
        return AuditCommand.shown(found, false).json();
    }

    public static Object claim(ClaimResult claim) {
        return ClaimCommand.shown(claim).json();
    }

    public static Object user(User user) {
        return UserCommand.json(user);
    }

    public static Object quota(Quota quota) {
        return only(QuotaCommand.shown(List.of(quota)));
    }

    public static Object client(ClientConnection client) {
        return only(ClientCommand.shown(List.of(client)));
    }

    public static Object setting(int node, NodeSettings.Entry entry) {
        return ConfigCommand.json(node, entry);
    }

    public static Object settingsChange(SettingsChange change, List<Integer> unconfirmed) {
        return ConfigCommand.json(change, unconfirmed);
    }

    public static Object rebalancePlan(RebalancePlan plan) {
        return RebalanceRun.shown(plan).json();
    }

    public static Object moveProgress(MoveProgress progress) {
        return RebalanceRun.shown(progress).json();
    }

    public static Object scrub(ScrubStatus status) {
        return ScrubRun.json(status);
    }

    /** @throws IllegalArgumentException if the text is invalid */
    public static RetryPolicy parseRetryPolicy(String text) {
        return converted(() -> new GroupSettingsOptions.PolicyConverter().convert(text));
    }

    /** @throws IllegalArgumentException if the text is invalid, or a small number without a unit */
    public static long parseRetentionBytes(String text) {
        return converted(() -> new Units.RetentionSizeConverter().convert(text));
    }

    private static <T> T converted(Supplier<T> conversion) {
        try {
            return conversion.get();
        } catch (TypeConversionException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static Object only(Shown list) {
        return ((List<?>) list.json()).get(0);
    }
}
