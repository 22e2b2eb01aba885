/** Not API: the types that the application and the isolated broker share. */
@NullMarked
package io.raftmq.embedded.internal;

import org.jspecify.annotations.NullMarked;
