package io.raftmq.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.raftmq.broker.api.Payload;
import io.raftmq.client.wire.proto.PingResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

class AnswerTest {
    private final EmbeddedChannel channel = new EmbeddedChannel(new AnswerEncoder());
    private final ByteBuf part = Unpooled.buffer().writeLong(7);
    private final Answer answer = new Answer(2, 3, PingResponse.getDefaultInstance(), Payload.of(List.of(part)));

    @Test
    void aPartIsWrittenAndNotReleasedBefore() {
        assertThat(channel.writeOutbound(answer)).isTrue();
        ByteBuf head = channel.readOutbound();
        head.release();
        assertThat((Object) channel.readOutbound()).isSameAs(part);
        assertThat(part.refCnt()).isEqualTo(1);
        part.release();
    }

    @Test
    void oneThatComesTooLateIsLetGoOf() {
        channel.close().syncUninterruptibly();
        assertThat(channel.writeAndFlush(answer).isSuccess()).isFalse();
        assertThat(part.refCnt()).isZero();
    }
}
