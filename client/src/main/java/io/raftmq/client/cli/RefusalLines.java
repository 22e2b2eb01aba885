package io.raftmq.client.cli;

import io.raftmq.client.HiddenRefusal;
import io.raftmq.client.cli.support.Json;
import io.raftmq.client.wire.Printable;
import java.util.Map;

/** A hidden refusal in a group's description. */
final class RefusalLines {
    private RefusalLines() {}

    static String text(HiddenRefusal refusal) {
        return Printable.line("refused: " + refusal.protocol() + " client " + refusal.clientId()
                + (refusal.topic().isEmpty() ? "" : " on topic " + refusal.topic())
                + " (" + refusal.kind() + ", count " + refusal.count() + ", last "
                + refusal.lastAgo().toSeconds() + "s ago): " + refusal.reason() + ". " + refusal.advice());
    }

    static Map<String, ?> json(HiddenRefusal refusal) {
        return Json.map(
                "kind",
                refusal.kind(),
                "temporary",
                refusal.temporary(),
                "protocol",
                refusal.protocol(),
                "topic",
                refusal.topic(),
                "clientId",
                refusal.clientId(),
                "reason",
                refusal.reason(),
                "advice",
                refusal.advice(),
                "count",
                refusal.count(),
                "firstAgoMs",
                refusal.firstAgo().toMillis(),
                "lastAgoMs",
                refusal.lastAgo().toMillis());
    }
}
