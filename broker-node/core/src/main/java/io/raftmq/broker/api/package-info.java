/** What every protocol front end and every request handler share: a call, its caller, and the routed {@link BrokerApi}. */
@NullMarked
package io.raftmq.broker.api;

import org.jspecify.annotations.NullMarked;
