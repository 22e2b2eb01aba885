/** The tables of topic and group settings, from which every front end takes its options. Pure. */
@NullMarked
package io.raftmq.client.settings;

import org.jspecify.annotations.NullMarked;
