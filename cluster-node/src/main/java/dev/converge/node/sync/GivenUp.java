package dev.converge.node.sync;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.WriteItem;
import dev.converge.pekko.SessionToken;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A device that has seen what came after the backup that the cluster began with. It takes no state
 * that is older than its own, so it could never show what is here.
 */
final class GivenUp {
  private static final Frame.Problem PROBLEM =
      Frame.Problem.of(
          Frame.Problem.REVOKED,
          "The servers were restored from a backup that is older than what this device has. What you"
              + " wrote here is kept, but has to be taken over by hand; then remove this program's"
              + " data, and it begins anew.");

  private GivenUp() {}

  /** Returns the problem for a frame that refers to abandoned history; otherwise null. */
  static Frame.@Nullable Problem refusal(NodeSide node, Frame frame) {
    try {
      return node.isGivenUp(seen(frame)) ? PROBLEM : null;
    } catch (IllegalArgumentException e) {
      return null; // said where it is used
    }
  }

  private static SessionToken seen(Frame frame) {
    if (frame instanceof Frame.Got got && got.from() != null) {
      Checkpoint from = Checkpoint.parse(got.from());
      Checkpoint.Page page = from.page();
      return page == null ? from.token() : from.token().merge(page.upTo());
    }
    if (frame instanceof Frame.Read read && read.after() != null) {
      return token(read.after());
    }
    if (frame instanceof Frame.Write write) {
      Set<String> tokens =
          write.items().stream().map(WriteItem::seen).collect(Collectors.toUnmodifiableSet());
      return tokens.stream().map(GivenUp::token).reduce(SessionToken.EMPTY, SessionToken::merge);
    }
    return SessionToken.EMPTY;
  }

  private static SessionToken token(String text) {
    return text.isEmpty() ? SessionToken.EMPTY : SessionToken.parse(text);
  }
}
