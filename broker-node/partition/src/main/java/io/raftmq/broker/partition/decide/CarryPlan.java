package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.decide.common.ProposedEntry;
import io.raftmq.broker.partition.model.held.Body;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What is to be done so that the log can be trimmed further.
 *
 * @param bodies to be read and proposed again; none if that would not pay
 * @param goOnAfter bodies of no use are dropped by this entry: plan anew once it settles; or null
 * @param hasMore not all bodies were looked at: plan anew when others have had their turn
 * @param mostlyUnneeded the step passed over bodies that can leave the local log. They accumulate at the rate of sends, so such steps
 *     must not be rationed
 */
public record CarryPlan(List<Body> bodies, @Nullable ProposedEntry goOnAfter, boolean hasMore, boolean mostlyUnneeded) {
    public static final CarryPlan NOTHING = new CarryPlan(List.of(), null, false, false);
}
