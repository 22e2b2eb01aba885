/** The JSON objects of the command line and the HTTP API. Their keys and value types are stable. */
@NullMarked
package io.raftmq.client.ops.json;

import org.jspecify.annotations.NullMarked;
