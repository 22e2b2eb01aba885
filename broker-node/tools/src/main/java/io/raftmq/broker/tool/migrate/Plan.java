package io.raftmq.broker.tool.migrate;

import io.raftmq.broker.config.DelayTable;
import io.raftmq.broker.config.Setting;
import io.raftmq.client.ClusterDescription;
import io.raftmq.client.GroupDescription;
import io.raftmq.client.NodeSettings;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.cli.support.Migration;
import io.raftmq.client.cli.support.Shown;
import io.raftmq.client.cli.support.Table;
import io.raftmq.client.ops.json.Json;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.text.ValueException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;

/** {@code migrate plan}: shows the topics, the groups and what waits. It changes nothing. */
final class Plan {

    private final Migration.Job job;
    private final Source source;
    private final Target target;
    private final Journal journal;
    private final SourceOffsets offsets;
    private final SortedMap<String, Source.Group> groups;
    private final List<String> warnings = new ArrayList<>();

    Plan(Migration.Job job, Source source, Target target) {
        this.job = job;
        this.source = source;
        this.target = target;
        journal = new Journal(target);
        offsets = new SourceOffsets(source);
        groups = source.groups();
    }

    void print() {
        List<TopicSurvey> surveys = new ArrayList<>();
        for (String topic : RocketMqMigration.selected(job, source)) {
            surveys.add(TopicSurvey.of(source, target, topic, source.route(topic)));
        }
        List<Object> topicRows = new ArrayList<>();
        List<Object> groupRows = new ArrayList<>();
        List<Object> drainRows = new ArrayList<>();
        String text = topics(surveys, topicRows) + "\n\n" + groups(groupRows) + "\n\n" + drains(surveys, drainRows);
        long bytes = surveys.stream()
                .flatMap(survey -> survey.bytes().values().stream())
                .mapToLong(Long::longValue)
                .sum();
        warnings.addAll(new Room(target).shortages(surveys));
        Set<String> levelsHere = delayLevels();
        source.brokers().forEach(broker -> levelsHere.forEach(levels -> compareDelayLevels(broker, levels)));
        Waiting waiting = RocketMqMigration.waiting(job, source, offsets);
        warnings.forEach(job.warn());
        job.out()
                .accept(Shown.of(
                        text + "Still to copy: about " + String.format(Locale.ROOT, "%.1f", bytes / (double) (1 << 20))
                                + " MiB per replica\n" + waiting,
                        Json.map(
                                "topics",
                                topicRows,
                                "groups",
                                groupRows,
                                "waitingAtSource",
                                waiting.delayed(),
                                "openTransactions",
                                waiting.openTransactions(),
                                "bytesToCopy",
                                bytes,
                                "mustDrain",
                                drainRows,
                                "warnings",
                                warnings)));
    }

    private Table topics(List<TopicSurvey> surveys, List<Object> rows) {
        Table table = new Table("TOPIC", "QUEUES", "MESSAGES", "TO COPY", "HERE");
        for (TopicSurvey survey : surveys) {
            String state = survey.state();
            table.row(survey.topic(), survey.queues().size(), survey.messages(), survey.toCopy(), state);
            rows.add(Json.map(
                    "topic",
                    survey.topic(),
                    "queues",
                    survey.queues().size(),
                    "messages",
                    survey.messages(),
                    "toCopy",
                    survey.toCopy(),
                    "here",
                    state));
            warnings.addAll(survey.warnings());
        }
        return table;
    }

    private Table groups(List<Object> rows) {
        Table table = new Table("GROUP", "CONSUMERS", "RETRIES", "HERE", "MOVED");
        Set<String> here = new HashSet<>(target.admin().listGroups());
        groups.forEach((group, settings) -> {
            if (job.groups().isEmpty() || job.groups().contains(group)) {
                int consumers = source.consumers(group).size();
                String state = here.contains(group) ? "exists" : "new";
                boolean moved = here.contains(group)
                        && offsets.topics(group).stream()
                                .anyMatch(topic ->
                                        !SystemTopic.RETRY.matches(topic) && journal.find(group, topic) != null);
                table.row(group, consumers, settings.retries(), state, moved ? "yes" : "no");
                rows.add(Json.map(
                        "group",
                        group,
                        "consumers",
                        consumers,
                        "retries",
                        settings.retries(),
                        "here",
                        state,
                        "moved",
                        moved));
            }
        });
        return table;
    }

    /** The backlogs that a key's new messages could overtake. */
    private String drains(List<TopicSurvey> surveys, List<Object> rows) {
        Table table = new Table("TOPIC", "GROUP", "BACKLOG");
        for (TopicSurvey survey : surveys) {
            String topic = survey.topic();
            for (String group : groups.keySet()) {
                if (survey.keyChange() != null && !offsets.of(group, topic).isEmpty()) {
                    long backlog = journal.find(group, topic) == null
                            ? offsets.backlog(source, group, topic, survey.queues())
                            : survey.toCopy()
                                    + target.admin().groupProgress(group, topic).stream()
                                            .mapToLong(GroupDescription.Progress::lag)
                                            .sum();
                    table.row(topic, group, backlog);
                    rows.add(Json.map("topic", topic, "group", group, "backlog", backlog));
                }
            }
        }
        return rows.isEmpty()
                ? ""
                : "To keep each key's order, these must drain before the producers start here:\n" + table + "\n\n";
    }

    /** The tables of the live nodes. Those of 0.2.0 have the standard one. */
    private Set<String> delayLevels() {
        Set<String> tables = new TreeSet<>();
        for (ClusterDescription.Node node : target.admin().describeCluster().nodes()) {
            try {
                if (node.alive() && !node.standby()) {
                    tables.add(target.admin()
                            .nodeSettings(node.id())
                            .get(Setting.ROCKETMQ_DELAY_LEVELS.key())
                            .map(NodeSettings.Entry::value)
                            .orElse(DelayTable.STANDARD_TEXT));
                }
            } catch (RaftMqException e) {
                warnings.add("the delay levels of node " + node.id() + " are not compared: " + e.getMessage());
            }
        }
        return tables;
    }

    private void compareDelayLevels(String broker, String here) {
        try {
            String levels = source.settings(broker).getOrDefault("messageDelayLevel", DelayTable.STANDARD_TEXT);
            if (!DelayTable.parse(levels).equals(DelayTable.parse(here))) {
                warnings.add("broker " + broker + " has the delay levels " + levels + ", but moved producers get "
                        + here + "; set rocketmq.delay-levels on every node");
            }
        } catch (IllegalStateException | ValueException e) {
            warnings.add(String.valueOf(e.getMessage()));
        }
    }
}
