package dev.converge.node.http.entity;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.entity.internal.builtin.Document;
import dev.converge.node.http.Call;
import dev.converge.node.json.Json;
import dev.converge.pekko.EntityAnswer;
import dev.converge.replica.entity.command.Observation;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What one command of a batch did, for callers that prefer {@code outcomes} to states. It is the
 * command's condition, which always holds, because that sees the entity just before the command.
 */
final class CommandOutcome<S> implements Observation<S> {
  private static final Pattern PREFERENCE = Pattern.compile("(?i)(?:^|,)\\s*outcomes\\s*(?:,|$)");

  /** Stays null for a duplicate request, whose condition is not checked. */
  private volatile @Nullable EntityAnswer<S> before;

  static boolean isWanted(Call call) {
    return PREFERENCE.matcher(call.header("Prefer").orElse("")).find();
  }

  @Override
  public boolean test(EntityAnswer<S> entity) {
    before = entity;
    return true;
  }

  /** Renders the result. If the entity is hidden from the caller, so is its earlier state. */
  ObjectNode json(EntityAnswer<S> after, boolean isHidden) {
    ObjectNode result = Json.object().put("id", after.id());
    EntityAnswer<S> seen = before;
    if (seen == null) {
      result.put("outcome", "duplicate");
      return !isHidden && StatePage.isDeleted(after.state()) ? result.put("deleted", true) : result;
    }
    return result.put("outcome", isHidden ? "changed" : effect(seen, after));
  }

  private static String effect(EntityAnswer<?> before, EntityAnswer<?> after) {
    if (after.written().isEmpty()) {
      return "unchanged";
    }
    if (before.state() instanceof Document.State was
        && after.state() instanceof Document.State is) {
      if (was.status() != Document.Status.LIVE && is.status() == Document.Status.LIVE) {
        return "created";
      }
      // Unlike the other built-in types, a document stores an event for equal values too.
      boolean isEqual = was.status() == is.status() && was.hasSameValues(is);
      return isEqual ? "unchanged" : "changed";
    }
    return before.version().isEmpty() ? "created" : "changed";
  }
}
