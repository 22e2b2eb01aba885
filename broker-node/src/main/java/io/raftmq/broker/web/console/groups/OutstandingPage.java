package io.raftmq.broker.web.console.groups;

import static io.raftmq.broker.web.console.view.Cell.code;
import static io.raftmq.broker.web.console.view.Cell.count;
import static io.raftmq.broker.web.console.view.Cell.label;
import static io.raftmq.broker.web.console.view.Cell.text;

import io.raftmq.broker.api.Request;
import io.raftmq.broker.monitor.stats.Backlog;
import io.raftmq.broker.monitor.stats.ClusterStats;
import io.raftmq.broker.monitor.stats.GroupProgress;
import io.raftmq.broker.monitor.stats.TopicStats;
import io.raftmq.broker.web.console.view.Block;
import io.raftmq.broker.web.console.view.Cell;
import io.raftmq.broker.web.console.view.Field;
import io.raftmq.broker.web.console.view.Links;
import io.raftmq.broker.web.console.view.Page;
import io.raftmq.broker.web.console.view.Section;
import io.raftmq.broker.web.console.view.Table;
import io.raftmq.broker.web.console.view.Tone;
import io.raftmq.broker.web.http.HttpError;
import io.raftmq.broker.web.http.WebRequest;
import io.raftmq.client.MessageId;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.FetchOffsetRequest;
import io.raftmq.client.wire.proto.FetchOffsetResponse;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A group's oldest unacknowledged messages in a topic. It asks only partitions that have some, the blocked ones first. */
final class OutstandingPage {
    private static final int MAX_PARTITIONS = 16;

    private OutstandingPage() {}

    static Page of(WebRequest request, ClusterStats cluster) throws Exception {
        String group = request.path("group");
        String name = request.query().text("topic");
        int only = request.query().integer("partition", 0, 9_999, -1);
        TopicStats topic = cluster.topic(name).orElseThrow(() -> HttpError.notFound("there is no topic " + name));
        List<GroupProgress> partitions = cluster.progress(group, name).stream()
                .filter(each -> only < 0 ? hasOutstanding(each.backlog()) : each.partition() == only)
                .sorted(Comparator.comparingLong(each -> -each.backlog().blockedMessageGroups()))
                .toList();
        Page page = new Page(Section.GROUPS, text(group));
        if (!topic.isComplete()) {
            page.add(new Block.Notice(Tone.WARN, label("figures.incomplete"), Cell.NONE));
        }
        if (partitions.size() > MAX_PARTITIONS || only >= 0) {
            page.add(new Block.Search(
                    "search",
                    List.of(Field.subject("topic", "col.topic"), Field.line("partition", "col.partition", "")),
                    request.query()));
        }
        if (partitions.size() > MAX_PARTITIONS) {
            page.add(new Block.Notice(Tone.INFO, label("messages.somePartitions", MAX_PARTITIONS), Cell.NONE));
        }
        Table table =
                new Table("outstanding", "group.oldest", "group.allAcked", "col.partition", "col.id", "group.unacked");
        long uid = topic.topic().uid();
        for (GroupProgress each : partitions.stream().limit(MAX_PARTITIONS).toList()) {
            FetchOffsetRequest fetch = FetchOffsetRequest.newBuilder()
                    .setGroup(group)
                    .setTopicUid(uid)
                    .setPartition(each.partition())
                    .build();
            FetchOffsetResponse progress = request.client()
                    .call(Request.of(ApiKey.FETCH_OFFSET, fetch))
                    .get(10, TimeUnit.SECONDS)
                    .header();
            if (progress.hasShared() && progress.getShared().getOldestOutstanding() >= 0) {
                MessageId id = new MessageId(
                        uid, each.partition(), progress.getShared().getOldestOutstanding());
                table.row(
                        text(name + "/" + id.partition()),
                        code(id).to(Links.message(id)),
                        count(progress.getShared().getOutstanding()));
            }
        }
        return page.add(table);
    }

    private static boolean hasOutstanding(Backlog backlog) {
        return backlog.inFlight() + backlog.retrying() + backlog.fifoWaiting() > 0;
    }
}
