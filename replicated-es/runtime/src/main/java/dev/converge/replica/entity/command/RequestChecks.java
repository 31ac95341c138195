package dev.converge.replica.entity.command;

import dev.converge.crdt.clock.Dot;
import dev.converge.engine.event.OriginId;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.PreconditionFailedException;
import dev.converge.pekko.RequestReusedException;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Detects duplicate requests and checks preconditions. Changes nothing. */
final class RequestChecks {
  private RequestChecks() {}

  /** Returns the name under which a request already counts, or else its own. */
  static @Nullable OriginId storedName(LiveEntity<?, ?, ?> live, CommandRequest request) {
    OriginId name = request.name();
    if (name == null || request.author() == null || !eventsOf(live, name).isEmpty()) {
      return name;
    }
    OriginId other = CallerKeys.otherName(name, request.author());
    return other != null && !eventsOf(live, other).isEmpty() ? other : name;
  }

  /**
   * Returns the events of an earlier request with this name; empty if the request is new.
   *
   * @throws RequestReusedException if the earlier request had a different command
   */
  static List<Dot> duplicated(LiveEntity<?, ?, ?> live, OriginId name, CommandRequest request) {
    List<Dot> earlier = eventsOf(live, name);
    Long hash = request.commandHash();
    if (hash != null
        && !earlier.isEmpty()
        && !hash.equals(live.replica().fold().commandHash(name).orElse(hash))) {
      // A caller whom the guard rejects must not learn that the name is in use.
      AccessChecks.admit(live, request);
      throw new RequestReusedException(name);
    }
    return earlier;
  }

  private static List<Dot> eventsOf(LiveEntity<?, ?, ?> live, OriginId name) {
    return live.replica().fold().standsFor(name);
  }

  /** Throws a {@link PreconditionFailedException} unless the request's precondition holds. */
  static void requirePrecondition(LiveEntity<?, ?, ?> live, CommandRequest request) {
    Predicate<EntityAnswer<?>> condition = request.condition();
    if (condition != null && !condition.test(EntityResponses.beforeCommit(live))) {
      throw new PreconditionFailedException(live.kind().type().name(), live.id());
    }
  }
}
