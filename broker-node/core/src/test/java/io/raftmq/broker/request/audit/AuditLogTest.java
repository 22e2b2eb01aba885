package io.raftmq.broker.request.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.wire.proto.AuditRecord;
import io.raftmq.client.wire.proto.ListAuditResponse;
import io.raftmq.meta.model.MetadataImage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditLogTest {
    @Test
    void pagesOfTwoNodesMergeWithoutGapsAfterARestart(@TempDir Path dir) {
        try (AuditLog one = open(1, dir);
                AuditLog two = open(2, dir)) {
            for (int i = 0; i < 200; i++) {
                (i % 3 == 0 ? one : two)
                        .add(AuditRecord.newBuilder().setTarget("t" + i).setClientId("x".repeat(400)));
            }
        }
        try (AuditLog one = open(1, dir);
                AuditLog two = open(2, dir)) {
            List<AuditRecord> all = new ArrayList<>();
            ListAuditResponse page;
            do {
                long before = all.isEmpty() ? 0 : all.get(all.size() - 1).getTimeUs();
                page = AuditLog.merge(List.of(one.page(before), two.page(before)))
                        .build();
                assertThat(page.getRecordsCount()).isLessThan(100);
                all.addAll(page.getRecordsList());
            } while (page.getMore());
            assertThat(all)
                    .hasSize(200)
                    .doesNotHaveDuplicates()
                    .isSortedAccordingTo(
                            Comparator.comparingLong(AuditRecord::getTimeUs).reversed());
        }
    }

    @Test
    void aCorruptFileDoesNotStopTheNode(@TempDir Path dir) throws Exception {
        Files.write(dir.resolve("audit-1"), new byte[] {-1, -1, -1});
        try (AuditLog log = open(1, dir)) {
            assertThat(log.page(0).getRecordsList()).isEmpty();
        }
    }

    private static AuditLog open(int node, Path dir) {
        return new AuditLog(node, dir.resolve("audit-" + node), () -> MetadataImage.EMPTY);
    }
}
