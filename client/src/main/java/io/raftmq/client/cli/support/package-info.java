/** Output formats and value parsing that the commands share. */
@NullMarked
package io.raftmq.client.cli.support;

import org.jspecify.annotations.NullMarked;
