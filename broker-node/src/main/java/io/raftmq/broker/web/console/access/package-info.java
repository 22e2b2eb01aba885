/** The pages of users, quotas and the audit log. */
@NullMarked
package io.raftmq.broker.web.console.access;

import org.jspecify.annotations.NullMarked;
