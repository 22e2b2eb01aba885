package io.raftmq.broker.web.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.raftmq.broker.access.Principal;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.proto.MetaRecord;
import io.raftmq.meta.state.Changes;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class SessionCookiesTest {
    @Test
    void aCookieExpiresAfterTwelveHoursAndCannotBeExtended() throws Exception {
        String user = "user_changed {name: 'alice' salt: 'salt' iterations: 4096 stored_key: '%1$s' server_key: '%1$s'}"
                .formatted("k".repeat(32));
        MetadataImage image = Changes.preview(
                MetadataImage.EMPTY,
                List.of(
                        TextFormat.parse("feature_level_raised {level: 2}", MetaRecord.class),
                        TextFormat.parse(user, MetaRecord.class)));
        Principal alice = new Principal("alice", image.users().get("alice").verifier());
        SessionCookies cookies = new SessionCookies(List.of(new byte[32]));
        String cookie = cookies.issue(alice, 1_000);
        long expiry = 1_000 + Duration.ofHours(12).toMillis();

        assertThat(cookies.verify(cookie, image, expiry - 1)).isEqualTo(alice);
        assertThat(cookies.verify(cookie, image, expiry)).isNull();
        assertThat(cookies.verify(cookie.replace(":" + expiry, ":" + (expiry + 1)), image, expiry))
                .isNull();
    }
}
