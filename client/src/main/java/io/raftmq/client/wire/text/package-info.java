/** Values and text files as people write them. The command line, the client and a node's configuration share these readers. */
@NullMarked
package io.raftmq.client.wire.text;

import org.jspecify.annotations.NullMarked;
