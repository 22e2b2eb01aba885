/** The HTTP port: monitoring routes, the HTTP API and the console. */
@NullMarked
package io.raftmq.broker.web;

import org.jspecify.annotations.NullMarked;
