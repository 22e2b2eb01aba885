/** The web console. Each area's package builds {@link io.raftmq.broker.web.console.view.Page}s and declares its {@link io.raftmq.broker.web.console.site.Action}s; the templates in src/main/jte render them. */
@NullMarked
package io.raftmq.broker.web.console;

import org.jspecify.annotations.NullMarked;
