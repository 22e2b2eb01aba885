/** Object stores, their credentials, and the format of chunks. All calls block. The jar for applications leaves this package out. */
@NullMarked
package io.raftmq.client.objectstore;

import org.jspecify.annotations.NullMarked;
