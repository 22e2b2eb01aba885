package io.raftmq.client.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.raftmq.client.Diagnosis;
import io.raftmq.client.doctor.NodeFacts;
import io.raftmq.client.net.Blocking;
import io.raftmq.client.net.Reply;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.Build;
import io.raftmq.client.wire.Printable;
import io.raftmq.client.wire.proto.DescribeConfigRequest;
import io.raftmq.client.wire.proto.DescribeGroupRequest;
import io.raftmq.client.wire.proto.ListGroupsRequest;
import io.raftmq.client.wire.proto.MetadataResponse;
import io.raftmq.client.wire.proto.NodeDiagnostics;
import io.raftmq.client.wire.proto.NodeDiagnosticsRequest;
import io.raftmq.client.wire.proto.NodeInfo;
import io.raftmq.client.wire.proto.NodeReport;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;

/** Writes a support archive, one node at a time. It uses no API that returns messages, users or credentials. */
final class SupportBundle {
    private static final int MAX_GROUPS = 1_000;

    private final ClusterSurvey survey;
    private final ZipOutputStream zip;
    private final List<String> missing = new ArrayList<>();

    SupportBundle(ClusterSurvey survey, OutputStream out) {
        this.survey = survey;
        zip = new ZipOutputStream(out, UTF_8);
    }

    /** Leaves the stream open. */
    Diagnosis write() throws IOException {
        Diagnosis diagnosis = survey.diagnose();
        add(
                "findings.txt",
                "Written at " + Instant.now() + " by raftmq " + Build.CURRENT.fullVersion() + "\n\n" + diagnosis
                        + "\n");
        add("cluster.txt", text(survey.metadata()));
        NodeInfo forGroups = null;
        for (NodeInfo node : survey.metadata().getNodesList()) {
            NodeFacts facts = survey.facts().get(node.getId());
            if (facts != null && facts.responds()) {
                addNode(node, facts);
                forGroups =
                        forGroups == null || node.getId() == survey.metadata().getMetaLeader() ? node : forGroups;
            } else {
                missing.add("node-" + node.getId() + ": the node does not respond");
            }
        }
        if (forGroups != null && survey.metadata().getMetaLeader() >= 0) {
            addGroups(forGroups);
        } else {
            missing.add("groups.txt: the metadata group has no leader");
        }
        if (!missing.isEmpty()) {
            add(
                    "missing.txt",
                    String.join("\n", missing.stream().map(Printable::line).toList()) + "\n");
        }
        zip.finish();
        return diagnosis;
    }

    private void addNode(NodeInfo node, NodeFacts facts) throws IOException {
        String directory = "node-" + node.getId() + "/";
        MetadataResponse view = survey.views().get(node.getId());
        if (view != null) {
            add(directory + "metadata.txt", text(view.toBuilder().clearTopics().build()));
        }
        NodeReport report = facts.report();
        if (report != null) {
            add(directory + "statistics.txt", text(report));
        } else {
            missing.add(directory + "statistics.txt: " + facts.failure());
        }
        addSettings(node, directory + "settings.txt");
        String parts = directory + "metrics.txt, status.json, threads.txt, log.txt";
        var reply = ask(node, ApiKey.NODE_DIAGNOSTICS, NodeDiagnosticsRequest.getDefaultInstance(), parts);
        if (reply != null) {
            try {
                NodeDiagnostics diagnostics = NodeDiagnostics.parseFrom(reply.payload());
                add(directory + "metrics.txt", diagnostics.getMetrics().toStringUtf8());
                add(directory + "status.json", diagnostics.getStatus().toStringUtf8());
                add(directory + "threads.txt", diagnostics.getThreads().toStringUtf8());
                add(directory + "log.txt", diagnostics.getLog().toStringUtf8());
            } catch (InvalidProtocolBufferException e) {
                missing.add(parts + ": the response is malformed");
            }
        }
    }

    /** No setting is a secret: keys and passwords are in files of their own. */
    private void addSettings(NodeInfo node, String file) throws IOException {
        DescribeConfigRequest request =
                DescribeConfigRequest.newBuilder().setNodeId(node.getId()).build();
        var reply = ask(node, ApiKey.DESCRIBE_CONFIG, request, file);
        if (reply != null) {
            add(file, text(reply.header()));
        }
    }

    private void addGroups(NodeInfo node) throws IOException {
        var listed = ask(node, ApiKey.LIST_GROUPS, ListGroupsRequest.getDefaultInstance(), "groups.txt");
        if (listed == null) {
            return;
        }
        List<String> names = listed.header().getGroupsList();
        if (names.size() > MAX_GROUPS) {
            missing.add("groups.txt: it has only the first " + MAX_GROUPS + " of " + names.size() + " groups");
        }
        zip.putNextEntry(new ZipEntry("groups.txt"));
        for (String name : names.subList(0, Math.min(names.size(), MAX_GROUPS))) {
            DescribeGroupRequest request =
                    DescribeGroupRequest.newBuilder().setGroup(name).build();
            var group = ask(node, ApiKey.DESCRIBE_GROUP, request, "groups.txt, from group " + name + " on");
            if (group == null) {
                break;
            }
            zip.write((text(group.header()) + "\n").getBytes(UTF_8));
        }
    }

    /** Null if it fails; {@code file} is then listed as missing. */
    private <Q extends Message, T extends Message> @Nullable Reply<T> ask(
            NodeInfo node, ApiKey<Q, T> api, Q request, String file) {
        ClusterSurvey.Outcome<T> outcome = Blocking.await(survey.ask(node, api, request));
        if (outcome.reply() == null) {
            missing.add(file + ": " + outcome.failure());
        }
        return outcome.reply();
    }

    private static String text(Message message) {
        return TextFormat.printer().printToString(message);
    }

    private void add(String name, String content) throws IOException {
        zip.putNextEntry(new ZipEntry(name));
        zip.write(content.getBytes(UTF_8));
    }
}
