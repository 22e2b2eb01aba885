/**
 * Who is at the other end of a connection, and what he may do. The rule for each request is in {@code request.ApiRules}; here is what
 * it is asked of: the cluster's users as the metadata has them, and the key that its nodes share.
 */
@NullMarked
package io.raftmq.broker.access;

import org.jspecify.annotations.NullMarked;
