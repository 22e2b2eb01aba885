package io.raftmq.client.ops.json;

import static io.raftmq.client.ops.json.JsonType.ID;
import static io.raftmq.client.ops.json.JsonType.INT;
import static io.raftmq.client.ops.json.JsonType.TEXT;
import static io.raftmq.client.ops.json.JsonType.TIME;

import io.raftmq.client.GroupTrace;
import io.raftmq.client.MessageTrace;
import io.raftmq.client.MessageView;

/** A message's trace. */
public final class TraceJson {
    private static final Shape<GroupTrace.Failure> FAILURE = new Shape<GroupTrace.Failure>("TraceFailure")
            .with("reason", TEXT, GroupTrace.Failure::reason)
            .with("attempt", INT, GroupTrace.Failure::attempt)
            .with("time", TIME, GroupTrace.Failure::time)
            .with("note", TEXT, GroupTrace.Failure::note);

    private static final Shape<GroupTrace.Event> EVENT = new Shape<GroupTrace.Event>("TraceEvent")
            .with("kind", TEXT, GroupTrace.Event::kind)
            .with("time", TIME, GroupTrace.Event::time)
            .with("member", TEXT, GroupTrace.Event::member)
            .with("attempt", INT, GroupTrace.Event::attempt)
            .with("reason", TEXT.orNull(), GroupTrace.Event::reason)
            .with("note", TEXT, GroupTrace.Event::note);

    private static final Shape<GroupTrace> GROUP = new Shape<GroupTrace>("GroupTrace")
            .with("group", TEXT, GroupTrace::group)
            .with("place", TEXT, GroupTrace::place)
            .with("attempt", INT, GroupTrace::attempt)
            .with("member", TEXT, GroupTrace::member)
            .with("until", TIME.orNull(), GroupTrace::until)
            .with("lastFailure", FAILURE.type().orNull(), GroupTrace::failure)
            .with(
                    "deadLetter",
                    ID.orNull(),
                    each -> each.deadLetter() == null ? null : each.deadLetter().number())
            .with("begunOffset", ID, GroupTrace::begunOffset)
            .with("begunAt", TIME.orNull(), GroupTrace::begunAt)
            .with("events", EVENT.list(), GroupTrace::events);

    private static final Shape<MessageView> MESSAGE = new Shape<MessageView>()
            .with("bornTime", TIME.orNull(), MessageView::bornTime)
            .with("bornHost", TEXT.orNull(), MessageView::bornHost)
            .with("storeTime", TIME.orNull(), MessageView::storeTime);

    private static final Shape<MessageTrace.Source> SOURCE = new Shape<MessageTrace.Source>()
            .with("producerId", ID.orNull(), MessageTrace.Source::producerId)
            .with("producerEpoch", INT.orNull(), MessageTrace.Source::epoch)
            .with("sequence", ID.orNull(), MessageTrace.Source::sequence);

    private static final Shape<MessageTrace.Hold> HOLD = new Shape<MessageTrace.Hold>()
            .with("due", TIME.orNull(), MessageTrace.Hold::due)
            .with("transactionOf", TEXT.orNull(), MessageTrace.Hold::producerGroup)
            .with("heldUntil", TIME.orNull(), MessageTrace.Hold::ended)
            .with("decidedBy", TEXT.orNull(), MessageTrace.Hold::decidedBy);

    public static final Shape<MessageTrace> TRACE = new Shape<MessageTrace>("Trace")
            .with("id", TEXT, MessageTrace::id)
            .with("topic", TEXT, MessageTrace::topic)
            .with("state", TEXT, MessageTrace::state)
            .including(MESSAGE, MessageTrace::message)
            .including(SOURCE, MessageTrace::source)
            .with("raftIndex", ID, MessageTrace::raftIndex)
            .with("queuedIndex", ID, MessageTrace::queuedIndex)
            .with("logIndex", ID, MessageTrace::logIndex)
            .including(HOLD, MessageTrace::hold)
            .with("groups", GROUP.list(), MessageTrace::groups);

    private TraceJson() {}
}
