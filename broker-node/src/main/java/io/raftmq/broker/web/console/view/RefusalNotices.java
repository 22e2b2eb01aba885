package io.raftmq.broker.web.console.view;

import io.raftmq.client.wire.proto.RefusalInfo;

/** Shows a refusal that a client hides from its application. */
public final class RefusalNotices {
    private RefusalNotices() {}

    public static Block.Notice of(RefusalInfo row) {
        Cell title = row.getGroup().isEmpty()
                ? Cell.label("problem.refused", row.getClientId(), Cell.count(row.getCount()))
                : Cell.label("problem.refusedGroup", row.getClientId(), Cell.count(row.getCount()), row.getGroup());
        return new Block.Notice(
                row.getTemporary() ? Tone.INFO : Tone.WARN,
                title,
                Cell.text((row.getTopic().isEmpty() ? "" : row.getTopic() + ": ") + row.getReason() + ". "
                        + row.getAdvice()));
    }
}
