package io.raftmq.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BatchedFlushTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private int flushes;

    /** Otherwise the embedded channel would run its pending tasks after each write. */
    @BeforeEach
    void beginRead() {
        channel.pipeline()
                .addLast(
                        new ChannelOutboundHandlerAdapter() {
                            @Override
                            public void flush(ChannelHandlerContext ctx) {
                                flushes++;
                                ctx.flush();
                            }
                        },
                        new BatchedFlush());
        channel.pipeline().fireChannelRead("request");
    }

    @Test
    void smallFramesShareOneWrite() {
        for (int i = 0; i < 20; i++) {
            write(100);
        }
        channel.pipeline().fireChannelReadComplete();

        assertThat(channel.outboundMessages()).hasSize(20);
        assertThat(flushes).isEqualTo(1);
    }

    @Test
    void aLargeFrameLeavesTheChannelWritable() {
        write(1 << 20);

        assertThat(channel.isWritable()).isTrue();
    }

    @Test
    void aCloseLosesNoFrame() {
        write(100);
        var unused = channel.close();

        assertThat(channel.outboundMessages()).hasSize(1);
    }

    private void write(int bytes) {
        var unused = channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[bytes]));
    }
}
