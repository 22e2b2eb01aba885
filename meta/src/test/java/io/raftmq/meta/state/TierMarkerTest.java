package io.raftmq.meta.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.client.wire.proto.TierMarker;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.proto.ClusterFormed;
import io.raftmq.meta.proto.FeatureLevelRaised;
import io.raftmq.meta.proto.MetaRecord;
import io.raftmq.meta.record.ClusterValues;
import io.raftmq.meta.record.FeatureLevel;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class TierMarkerTest {
    private final ClusterRules rules = new ClusterRules(FeatureLevel.TIER);
    private final World world = new World(FeatureLevel.TIER);

    @Test
    void theFirstMarkerStaysAndSurvivesARecovery() {
        world.form(1);
        world.commit(List.of(MetaRecord.newBuilder()
                .setFeatureLevelRaised(FeatureLevelRaised.newBuilder().setLevel(FeatureLevel.TIER))
                .build()));
        assertThat(rules.markTier(TierMarker.getDefaultInstance(), world.image).records())
                .isEmpty();
        world.commit(rules.markTier(marker(1), world.image).records());
        assertThat(rules.markTier(marker(2), world.image).records()).isEmpty();
        world.commit(List.of(MetaRecord.newBuilder()
                .setClusterFormed(ClusterFormed.newBuilder().setClusterId("recovered"))
                .build()));
        assertThat(ClusterValues.from(ClusterValues.of(world.image.cluster()), FeatureLevel.TIER)
                        .tierMarker())
                .isEqualTo(marker(1).getKey());
    }

    @Test
    void itWaitsForItsFeatureLevel() {
        assertThatThrownBy(() -> rules.markTier(marker(1), MetadataImage.EMPTY))
                .hasMessageContaining("feature level 4");
    }

    private static TierMarker marker(int number) {
        return TierMarker.newBuilder().setKey("marker/" + new UUID(0, number)).build();
    }
}
