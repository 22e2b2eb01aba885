package io.raftmq.store.commitlog.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class HugePagesTest {
    private static final int BLOCK = 4096;

    private final ByteBuffer memory = Blocks.allocate(HugePages.BYTES + BLOCK, BLOCK);

    @Test
    void aLargeBufferIsZeroesFromWhereAHugePageBegins() {
        assertThat(memory.alignmentOffset(0, HugePages.BYTES)).isZero();
        assertThat(memory).isEqualTo(ByteBuffer.allocate(HugePages.BYTES + BLOCK));
    }

    /** Whether it has any to give at the moment is the kernel's affair. */
    @Test
    void theKernelIsAskedForThem() throws IOException {
        assumeTrue(Files.exists(Path.of("/sys/kernel/mm/transparent_hugepage/enabled")));
        long address = MemorySegment.ofBuffer(memory).address();
        assertThat(Files.readAllLines(Path.of("/proc/self/smaps")).stream()
                        .dropWhile(line -> !beginsMappingOf(address, line))
                        .filter(line -> line.startsWith("VmFlags:"))
                        .findFirst()
                        .orElseThrow())
                .contains(" hg");
    }

    /** Mappings are listed by their addresses, each under a line that begins with FROM-TO. */
    private static boolean beginsMappingOf(long address, String line) {
        return line.matches("\\p{XDigit}+-.*") && Long.parseUnsignedLong(line.split("[- ]", 3)[1], 16) > address;
    }
}
