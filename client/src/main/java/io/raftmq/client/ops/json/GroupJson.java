package io.raftmq.client.ops.json;

import static io.raftmq.client.ops.json.JsonType.BOOL;
import static io.raftmq.client.ops.json.JsonType.ID;
import static io.raftmq.client.ops.json.JsonType.INT;
import static io.raftmq.client.ops.json.JsonType.MAP;
import static io.raftmq.client.ops.json.JsonType.MILLIS;
import static io.raftmq.client.ops.json.JsonType.TEXT;

import io.raftmq.client.ClaimResult;
import io.raftmq.client.CurrentMessage;
import io.raftmq.client.GroupCanaries;
import io.raftmq.client.GroupCopy;
import io.raftmq.client.GroupDescription;
import io.raftmq.client.HiddenRefusal;
import io.raftmq.client.LiteTopicDescription;
import io.raftmq.client.ops.GroupOps;
import io.raftmq.client.ops.GroupReport;
import io.raftmq.client.ops.Syntax;
import io.raftmq.client.ops.json.SettingsJson.Absent;
import io.raftmq.client.settings.GroupTable;
import io.raftmq.client.settings.SettingRow;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Consumer groups, their offsets and their claims. */
public final class GroupJson {
    private record Owned(GroupDescription.Progress progress, String owner) {}

    /** A group's description has the canary property and the lite settings beside these. */
    public static final Shape<Map<String, String>> SETTINGS = SettingsJson.shape(
            "GroupSettings",
            GroupTable.CHANGE.rows().stream()
                    .filter(row -> !GroupTable.isLite(row.key()) && !row.key().equals(GroupTable.CANARY_PROPERTY))
                    .toList(),
            SettingRow::name,
            row -> row.kind().isFlag() ? Absent.INITIAL : row.key().equals("defaults") ? Absent.OMITTED : Absent.NULL);

    private static final Shape<HiddenRefusal> REFUSAL = new Shape<HiddenRefusal>("Refusal")
            .with("kind", TEXT, HiddenRefusal::kind)
            .with("temporary", BOOL, HiddenRefusal::temporary)
            .with("protocol", TEXT, HiddenRefusal::protocol)
            .with("topic", TEXT, HiddenRefusal::topic)
            .with("clientId", TEXT, HiddenRefusal::clientId)
            .with("reason", TEXT, HiddenRefusal::reason)
            .with("advice", TEXT, HiddenRefusal::advice)
            .with("count", INT, HiddenRefusal::count)
            .with("firstAgoMs", MILLIS, HiddenRefusal::firstAgo)
            .with("lastAgoMs", MILLIS, HiddenRefusal::lastAgo);

    private static final Shape<GroupCanaries.Canary> CANARY = new Shape<GroupCanaries.Canary>("Canary")
            .with("topic", TEXT, GroupCanaries.Canary::topic)
            .with("filter", TEXT, GroupCanaries.Canary::filter)
            .with("members", TEXT.list(), GroupCanaries.Canary::members);

    private static final Shape<Map<String, String>> LITE = SettingsJson.shape(
            "LiteSettings",
            GroupTable.CHANGE.rows().stream()
                    .filter(row -> GroupTable.isLite(row.key()))
                    .toList(),
            row -> row.key().charAt("lite-".length()) + row.name().substring("lite".length() + 1),
            row -> Absent.INITIAL);

    private static final Shape<Owned> PROGRESS = new Shape<Owned>("Progress")
            .including(TopicJson.PARTITION, each -> each.progress().partition())
            .with("offset", ID, each -> each.progress().offset())
            .with("logStartOffset", ID, each -> each.progress().logStartOffset())
            .with("endOffset", ID, each -> each.progress().endOffset())
            .with("owner", TEXT, Owned::owner)
            .with("lag", INT, each -> each.progress().lag())
            .with("outstanding", INT, each -> each.progress().outstanding())
            .with("oldestOutstanding", ID, each -> each.progress().oldestOutstanding())
            .with("filtered", INT, each -> each.progress().filtered())
            .with("slowestMember", TEXT, each -> each.progress().slowestMember())
            .with("inFlight", INT, each -> each.progress().inFlight());

    public static final Shape<GroupReport> GROUP = new Shape<GroupReport>("Group")
            .with("group", TEXT, report -> report.group().group())
            .with("mode", TEXT, report -> report.group().mode())
            .with("classic", BOOL, report -> report.group().classic())
            .with("conflicts", TEXT.list(), report -> report.group().conflicts())
            .optional(
                    "canaryProperty",
                    TEXT,
                    report -> hasCanaryProperty(report) ? report.canaries().property() : null)
            .optional(
                    "canaries",
                    CANARY.list(),
                    report -> hasCanaryProperty(report) ? report.canaries().canaries() : null)
            .optional("lite", LITE.type(), report -> GroupTable.isBound(report.settings()) ? report.settings() : null)
            .with("refusals", REFUSAL.list(), GroupReport::refusals)
            .with("subscriptionVersion", ID, report -> report.group().subscriptionVersion())
            .with("subscriptions", MAP, report -> report.group().subscriptions())
            .with("revision", ID, report -> report.group().revision())
            .with("members", TEXT.list(), report -> report.group().members())
            .with("lag", INT, GroupReport::lag)
            .with("filtered", INT, GroupReport::filtered)
            .with("settings", SETTINGS.type(), GroupReport::settings)
            .with("progress", PROGRESS.list(), GroupJson::progress);

    public static final Shape<GroupOps.Reset> OFFSET_MOVE = new Shape<GroupOps.Reset>("OffsetMove")
            .including(TopicJson.PARTITION, reset -> reset.move().partition())
            .with("offset", ID, reset -> reset.move().offset())
            .with("lag", INT, reset -> reset.move().lag())
            .with("oldOffset", ID, reset -> reset.move().before().offset())
            .with("oldLag", INT, reset -> reset.move().before().lag())
            .with("dryRun", BOOL, GroupOps.Reset::dryRun);

    public static final Shape<CurrentMessage> CURRENT = new Shape<CurrentMessage>("CurrentMessage")
            .with("topic", TEXT, CurrentMessage::topic)
            .with("partition", INT, each -> each.id().partition())
            .with("offset", ID, each -> each.id().offset())
            .with("id", TEXT, CurrentMessage::id)
            .with("holder", TEXT, CurrentMessage::holder)
            .with("ageMs", MILLIS, CurrentMessage::age)
            .with("failures", INT, CurrentMessage::failures);

    public static final Shape<LiteTopicDescription> LITE_TOPIC = new Shape<LiteTopicDescription>("LiteTopic")
            .with("name", TEXT, LiteTopicDescription::name)
            .including(TopicJson.PARTITION, LiteTopicDescription::partition)
            .with("offset", ID, LiteTopicDescription::offset)
            .with("endOffset", ID, LiteTopicDescription::endOffset)
            .with("messages", INT, LiteTopicDescription::messages)
            .with("lag", INT, LiteTopicDescription::lag)
            .with("outstanding", INT, LiteTopicDescription::outstanding)
            .with("subscribers", TEXT.list(), LiteTopicDescription::subscribers);

    public static final Shape<Boolean> SKIPPED = Shape.of("skipped", BOOL);

    public static final Shape<GroupCopy> COPY = new Shape<GroupCopy>("GroupCopy")
            .including(TopicJson.PARTITION, GroupCopy::partition)
            .with("offset", ID, GroupCopy::offset)
            .with("stateAt", TEXT, copy -> Objects.toString(copy.stateAt(), "-"));

    public static final Shape<ClaimResult> CLAIM = new Shape<ClaimResult>()
            .with("status", TEXT, claim -> Syntax.words(claim.status()))
            .with("token", ID, ClaimResult::token)
            .with("leftMs", MILLIS, ClaimResult::left);

    public static final Shape<ClaimResult> RELEASED = new Shape<ClaimResult>()
            .with("released", TEXT, claim -> claim.key().key())
            .with("token", ID, ClaimResult::token);

    private GroupJson() {}

    private static List<Owned> progress(GroupReport report) {
        return report.progress().stream()
                .map(each -> new Owned(each, report.owner(each)))
                .toList();
    }

    private static boolean hasCanaryProperty(GroupReport report) {
        return !report.canaries().property().isEmpty();
    }
}
