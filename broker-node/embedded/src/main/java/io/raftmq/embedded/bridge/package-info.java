/** Not API: code that runs in the broker's class loader. The build packs it with the broker's jars. */
@NullMarked
package io.raftmq.embedded.bridge;

import org.jspecify.annotations.NullMarked;
