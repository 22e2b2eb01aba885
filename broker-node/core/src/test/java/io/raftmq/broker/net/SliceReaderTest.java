package io.raftmq.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.raftmq.broker.api.LentBuffer;
import io.raftmq.broker.api.SliceRegion;
import io.raftmq.store.LentPayload;
import io.raftmq.store.LogSlice;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SliceReaderTest {
    private static final int SEGMENT = 3 << 20;
    private static final int START = 777;

    private final byte[] segment = new byte[SEGMENT];
    private final SlowSocket socket = new SlowSocket();
    private final EmbeddedChannel channel = new EmbeddedChannel(socket, new SliceReader());
    private int openSlices;

    @SuppressWarnings("NullAway.Init")
    private FileChannel file;

    @BeforeEach
    void write(@TempDir Path dir) throws Exception {
        new Random(7).nextBytes(segment);
        file = FileChannel.open(Files.write(dir.resolve("segment"), segment));
    }

    @AfterEach
    void close() throws Exception {
        channel.finishAndReleaseAll();
        file.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void allOfItLeavesInItsOrderAndOnlyALittleIsInMemory(boolean lent) throws Exception {
        ByteArrayOutputStream expected = new ByteArrayOutputStream();
        for (int length : new int[] {2 << 20, 1, 0, 300_000}) {
            channel.write(Unpooled.wrappedBuffer(new byte[] {1, 2, 3}), channel.voidPromise());
            channel.write(lent ? lent(length) : region(length), channel.voidPromise());
            expected.write(new byte[] {1, 2, 3});
            expected.write(segment, START + 5, length);
        }
        ChannelPromise last = channel.newPromise();
        channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[] {9}), last);
        expected.write(9);

        assertThat(socket.held()).isBetween(SliceReader.MOST_ON_THE_WAY / 2, SliceReader.MOST_ON_THE_WAY + 3);
        while (!socket.waiting.isEmpty()) {
            assertThat(socket.held()).isLessThanOrEqualTo(SliceReader.MOST_ON_THE_WAY + 100);
            socket.takeOne();
        }
        assertThat(last.isSuccess()).isTrue();
        assertThat(socket.taken.toByteArray()).isEqualTo(expected.toByteArray());
        assertThat(openSlices).isZero();
    }

    @Test
    void aConnectionThatEndsLetsGoOfItsSlices() {
        ChannelPromise answer = channel.newPromise();
        channel.write(region(2 << 20), channel.voidPromise());
        channel.writeAndFlush(lent(2 << 20), answer);
        assertThat(openSlices).isEqualTo(2);
        channel.close();
        channel.runPendingTasks();
        assertThat(openSlices).isZero();
        assertThat(answer.cause()).isNotNull();
    }

    private ByteBuf lent(int length) {
        openSlices++;
        ByteBuffer entry = ByteBuffer.allocateDirect(SEGMENT - START).put(0, segment, START, SEGMENT - START);
        return new LentBuffer(new LentPayload() {
                    @Override
                    public ByteBuffer bytes() {
                        return entry.duplicate();
                    }

                    @Override
                    public void close() {
                        openSlices--;
                    }
                })
                .slice(5, length);
    }

    private SliceRegion region(int length) {
        openSlices++;
        return new SliceRegion(
                new LogSlice() {
                    @Override
                    public FileChannel channel() {
                        return file;
                    }

                    @Override
                    public long position() {
                        return START;
                    }

                    @Override
                    public int length() {
                        return SEGMENT - START;
                    }

                    @Override
                    public void load(int offset, int bytes) {}

                    @Override
                    public void close() {
                        openSlices--;
                    }
                },
                5,
                length);
    }

    /** Takes what is written when the test says so. */
    private static final class SlowSocket extends ChannelOutboundHandlerAdapter {
        private record Write(byte[] bytes, ChannelPromise promise) {}

        private final Deque<Write> waiting = new ArrayDeque<>();
        private final ByteArrayOutputStream taken = new ByteArrayOutputStream();

        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
            ByteBuf buffer = (ByteBuf) message;
            byte[] bytes = new byte[buffer.readableBytes()];
            buffer.readBytes(bytes).release();
            waiting.add(new Write(bytes, promise));
        }

        int held() {
            return waiting.stream().mapToInt(write -> write.bytes.length).sum();
        }

        void takeOne() {
            Write write = waiting.remove();
            taken.writeBytes(write.bytes);
            write.promise.trySuccess();
        }
    }
}
