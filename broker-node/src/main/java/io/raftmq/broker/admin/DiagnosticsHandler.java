package io.raftmq.broker.admin;

import com.google.protobuf.ByteString;
import io.netty.buffer.Unpooled;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.Payload;
import io.raftmq.broker.monitor.log.RecentLog;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.NodeDiagnostics;
import io.raftmq.client.wire.proto.NodeDiagnosticsRequest;
import io.raftmq.client.wire.proto.NodeDiagnosticsResponse;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** NODE_DIAGNOSTICS: this node's metrics, status, threads and recent log lines. One request at a time, on a thread of its own. */
public final class DiagnosticsHandler {
    private static final Logger LOG = LoggerFactory.getLogger(DiagnosticsHandler.class);

    /** The four parts must fit into a frame. */
    private static final int MAX_PART_BYTES = 3 << 19;

    private static final int MAX_FRAMES = 64;

    private final NodeView node;
    private final AtomicBoolean busy = new AtomicBoolean();

    public DiagnosticsHandler(NodeView node) {
        this.node = node;
    }

    public void handle(Call call, NodeDiagnosticsRequest request) {
        if (!busy.compareAndSet(false, true)) {
            call.fail(ErrorCode.BUSY, "the node is collecting diagnostics for another request; try again");
            return;
        }
        Thread thread = new Thread(() -> answer(call), "diagnostics");
        thread.setDaemon(true);
        thread.start();
    }

    private void answer(Call call) {
        byte[] payload;
        try (NodeMetrics metrics = new NodeMetrics(node)) {
            payload = NodeDiagnostics.newBuilder()
                    .setThreads(bounded(threads()))
                    .setMetrics(bounded(metrics.scrape()))
                    .setStatus(bounded(StatusJson.of(node)))
                    .setLog(bounded(RecentLog.OF_PROCESS.text()))
                    .build()
                    .toByteArray();
        } catch (RuntimeException e) {
            LOG.error("{}: internal error", call, e);
            call.failForFault();
            return;
        } finally {
            busy.set(false);
        }
        call.answer(NodeDiagnosticsResponse.getDefaultInstance(), Payload.of(List.of(Unpooled.wrappedBuffer(payload))));
    }

    private static String threads() {
        StringBuilder text = new StringBuilder();
        for (ThreadInfo thread : ManagementFactory.getThreadMXBean().dumpAllThreads(false, false, MAX_FRAMES)) {
            text.append('"').append(thread.getThreadName()).append("\" ").append(thread.getThreadState());
            if (thread.getLockOwnerName() != null) {
                text.append(" on ")
                        .append(thread.getLockName())
                        .append(" held by \"")
                        .append(thread.getLockOwnerName())
                        .append('"');
            }
            for (StackTraceElement frame : thread.getStackTrace()) {
                text.append("\n\tat ").append(frame);
            }
            text.append("\n\n");
        }
        return text.toString();
    }

    private static ByteString bounded(String text) {
        ByteString bytes = ByteString.copyFromUtf8(text);
        return bytes.size() <= MAX_PART_BYTES
                ? bytes
                : bytes.substring(0, MAX_PART_BYTES).concat(ByteString.copyFromUtf8("\n# truncated\n"));
    }
}
