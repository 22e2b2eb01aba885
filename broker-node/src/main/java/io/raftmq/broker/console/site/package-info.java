/** Serves pages, actions, static files and errors. */
@NullMarked
package io.raftmq.broker.console.site;

import org.jspecify.annotations.NullMarked;
