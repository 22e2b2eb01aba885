/** Serves pages, actions, static files and errors. */
@NullMarked
package io.raftmq.broker.web.console.site;

import org.jspecify.annotations.NullMarked;
