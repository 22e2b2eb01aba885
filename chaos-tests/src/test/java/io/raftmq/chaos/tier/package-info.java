/** Object stores for tests, with faults, and what a test can observe of tiered storage. */
package io.raftmq.chaos.tier;
