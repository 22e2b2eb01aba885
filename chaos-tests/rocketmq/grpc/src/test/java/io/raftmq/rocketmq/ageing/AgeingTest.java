package io.raftmq.rocketmq.ageing;

import io.raftmq.rocketmq.Broker;
import io.raftmq.rocketmq.delivery.Library;
import io.raftmq.rocketmq.delivery.Site;
import io.raftmq.rocketmq.grpc.Fixture;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** The short form of {@link AgeingRun}. It judges no rate, and keeps the default retention so that no pause expires a message. */
@Isolated("its traffic would starve the other clusters")
@Tag("realtime")
@Tag("release")
class AgeingTest {
    /** For pools that start their threads late, and RocksDB's files. One protocol's connections exceed it. */
    private static final int ALLOWANCE = Churn.BARE_CONNECTIONS / 2;

    @Test
    @Timeout(600)
    void everyMessageArrivesAndVisitorsLeaveNothingBehind() throws Exception {
        try (Broker broker = Broker.startProcesses(
                        "ageing", 1, "node.loops=1", "node.readers=2", "node.workers=2", "rocketmq.metrics=true");
                Site site = new Site(broker)) {
            NodeProbe node = new NodeProbe(broker, 1);
            Churn churn = new Churn(broker, site);
            churn.visit(Library.HTTP); // first, because its member leaves only 30 s after its last request
            Map<Resource, Double> before;
            try (Traffic traffic = new Traffic(broker, site, 100)) {
                traffic.start();
                Fixture.await(
                        "every kind of message", () -> traffic.flows.stream().allMatch(flow -> flow.processed() >= 10));
                traffic.finish();
                before = node.usage();
                visitTogether(churn, Library.NATIVE, Library.CLASSIC, Library.GRPC);
                churn.connectAndLeave(Library.HTTP);
            }
            Fixture.await(
                    "the visitors' series", () -> !ofVisitors(node.series()).isEmpty());

            Leftovers.awaitNone("left behind", () -> {
                List<String> left = new ArrayList<>(churn.deleteDeparted());
                if (left.isEmpty()) {
                    left.addAll(ofVisitors(site.nativeClient().admin().listTopics()));
                    left.addAll(ofVisitors(node.series()));
                    left.addAll(growth(before, node.usage()));
                }
                return left;
            });
        }
    }

    private static void visitTogether(Churn churn, Library... libraries) throws Exception {
        List<FutureTask<?>> visits = new ArrayList<>();
        for (Library library : libraries) {
            FutureTask<?> visit = new FutureTask<>(() -> {
                churn.visit(library);
                return null;
            });
            visits.add(visit);
            new Thread(visit).start();
        }
        for (FutureTask<?> visit : visits) {
            visit.get();
        }
    }

    private static List<String> ofVisitors(List<String> lines) {
        return lines.stream().filter(line -> line.contains(Churn.PREFIX)).toList();
    }

    private static List<String> growth(Map<Resource, Double> before, Map<Resource, Double> after) {
        return Stream.of(Resource.THREADS, Resource.DESCRIPTORS)
                .filter(resource -> after.get(resource) > before.get(resource) + ALLOWANCE)
                .map(resource -> resource.label + " grew from " + before.get(resource) + " to " + after.get(resource))
                .toList();
    }
}
