package dev.converge.node.sync.gateway;

import dev.converge.edge.protocol.Verdict;
import dev.converge.node.entity.HostedType;
import dev.converge.node.sync.partition.Commands;
import dev.converge.pekko.SessionToken;

/** What the gateway makes of a write before any entity is asked. */
sealed interface WriteCheck {
  /** It may run in the context that its device had seen. */
  record Passed(HostedType<?, ?, ?> type, Commands.Command command, SessionToken seen)
      implements WriteCheck {}

  /** It is refused, unless an earlier attempt was stored. */
  record Refused(String rule, String why) implements WriteCheck {}

  /** It has to be sent again. */
  record Deferred(Verdict verdict) implements WriteCheck {}
}
