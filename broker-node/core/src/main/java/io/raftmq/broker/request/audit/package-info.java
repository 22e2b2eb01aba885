/** The audit log: who made which administrative change, when and from where. */
@NullMarked
package io.raftmq.broker.request.audit;

import org.jspecify.annotations.NullMarked;
