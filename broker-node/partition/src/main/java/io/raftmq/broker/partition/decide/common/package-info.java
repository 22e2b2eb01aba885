/** What all deciders share: the pipeline of proposed entries, decisions, and the opening of groups. */
@NullMarked
package io.raftmq.broker.partition.decide.common;

import org.jspecify.annotations.NullMarked;
