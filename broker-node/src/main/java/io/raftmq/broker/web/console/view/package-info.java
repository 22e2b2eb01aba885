/** What a page consists of, and how its values are formatted and translated. */
@NullMarked
package io.raftmq.broker.web.console.view;

import org.jspecify.annotations.NullMarked;
