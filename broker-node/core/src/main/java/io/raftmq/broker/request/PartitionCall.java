package io.raftmq.broker.request;

import com.google.protobuf.MessageLite;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.DelegatingCall;
import io.raftmq.broker.api.Payload;
import java.util.function.UnaryOperator;

/** A call to a partition's leader, whose response may have to be converted from group time to clock time. */
final class PartitionCall extends DelegatingCall {
    private volatile UnaryOperator<MessageLite> conversion = UnaryOperator.identity();

    PartitionCall(Call call) {
        super(call);
    }

    @Override
    public void convertAnswer(UnaryOperator<MessageLite> next) {
        conversion = next;
    }

    @Override
    public void answer(MessageLite header, Payload payload, Runnable lost) {
        super.answer(conversion.apply(header), payload, lost);
    }
}
