/** The rules of admin operations, shared by the command line, the HTTP API and the console. Not in the shaded client jar. */
@NullMarked
package io.raftmq.client.ops;

import org.jspecify.annotations.NullMarked;
