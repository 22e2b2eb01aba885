package io.raftmq.broker.tool.salvage;

import com.google.protobuf.ByteString;
import io.raftmq.broker.cluster.identity.ClusterLineage;
import io.raftmq.broker.tool.dump.TemporaryDirectory;
import io.raftmq.broker.tool.migrate.Target;
import io.raftmq.broker.tool.recovery.Gzip;
import io.raftmq.client.ClusterDescription;
import io.raftmq.client.FailureCode;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.cli.support.Salvage;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.DescribeSiteRequest;
import io.raftmq.client.wire.proto.RecoveryPlan;
import io.raftmq.client.wire.proto.RecoveryPlans;
import io.raftmq.store.state.ScratchTables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Opens the directories, and gets the plan that left them behind from the cluster. */
public final class SiteSalvage implements Salvage {
    @Override
    public boolean run(Job job) throws IOException {
        Set<Path> paths = new LinkedHashSet<>();
        for (Path path : job.directories()) {
            paths.add(path.toRealPath());
        }
        if (!Files.isDirectory(job.temporary())
                || paths.stream().anyMatch(job.temporary().toRealPath()::startsWith)) {
            throw new IllegalArgumentException(
                    "--temp-dir must be an existing directory outside the data directories, not " + job.temporary());
        }
        SalvageReport report = new SalvageReport(job);
        List<OldDirectory> directories = new ArrayList<>();
        try (Target target = new Target(job.admin(), job.target());
                TemporaryDirectory temporary = new TemporaryDirectory(job.temporary());
                ScratchTables scratch = new ScratchTables(temporary.path())) {
            for (Path path : paths) {
                directories.add(new OldDirectory(path, scratch));
            }
            List<RecoveryPlan> plans = plans(target, directories);
            for (OldDirectory directory : directories) {
                directory.open(gap -> report.problem(directory + ": " + gap));
            }
            new SalvageRun(job, target, directories, plans, scratch, report).run();
        } finally {
            for (OldDirectory directory : directories) {
                directory.close();
            }
        }
        boolean complete = report.finish();
        job.out().accept(report);
        return complete;
    }

    /** @param clusterId empty if the node has not joined yet */
    private static void requireReplaced(OldDirectory directory, String clusterId) throws IOException {
        String id = directory.identity().clusterId();
        if (!clusterId.isEmpty() && !ClusterLineage.replaces(clusterId, id)) {
            throw new IOException(directory
                    + (id.equals(clusterId)
                            ? " belongs to the cluster that answered, and no promotion has left it behind"
                            : " belongs to another cluster")
                    + ": give --dir the old site's directories, and --bootstrap the promoted site");
        }
    }

    /** Only the nodes that took part have them. */
    private static List<RecoveryPlan> plans(Target target, List<OldDirectory> directories) throws IOException {
        ClusterDescription cluster = target.admin().describeCluster();
        String oldId = directories.get(0).identity().clusterId();
        for (OldDirectory directory : directories) {
            if (!directory.identity().clusterId().equals(oldId)) {
                throw new IOException(directory + " and " + directories.get(0)
                        + " belong to different clusters, or a promotion lies between them: salvage them separately");
            }
        }
        DescribeSiteRequest request =
                DescribeSiteRequest.newBuilder().setPlansSince(oldId).build();
        List<String> failures = new ArrayList<>();
        for (ClusterDescription.Node node : cluster.nodes()) {
            try {
                var reply = target.ask(node.client(), ApiKey.DESCRIBE_SITE, request);
                requireReplaced(directories.get(0), reply.header().getClusterId());
                List<RecoveryPlan> plans = Gzip.unpack(
                                ByteString.copyFrom(reply.payload()).toByteArray(),
                                RecoveryPlans.parser(),
                                "the response of node " + node.id())
                        .getPlansList();
                if (!plans.isEmpty()) {
                    return plans;
                }
                failures.add("node " + node.id() + " took no part");
            } catch (RaftMqException e) {
                if (e.code() == FailureCode.FORBIDDEN) {
                    throw e;
                }
                failures.add("node " + node.id() + ": "
                        + (e.code() == FailureCode.UNKNOWN_API ? "upgrade it first" : e.getMessage()));
            }
        }
        throw new IOException("no node has provided the promotion's plan (" + String.join("; ", failures)
                + "). Start one that took part, or use raftmq dump");
    }
}
