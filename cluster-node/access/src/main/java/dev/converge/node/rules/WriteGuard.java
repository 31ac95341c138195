package dev.converge.node.rules;

import dev.converge.node.entity.Document;
import dev.converge.node.entity.Document.Status;
import dev.converge.node.security.access.User;
import dev.converge.pekko.CommandUser;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.entity.command.CommandGuard;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies the rules and the schema to one caller's write.
 *
 * @param caller null for a caller who is not subject to the rules
 * @param followed the entity that decides for a user, if the type is like another one
 */
record WriteGuard<S>(
    RuleBook book,
    States states,
    BooleanSupplier isLagging,
    String type,
    String id,
    @Nullable User caller,
    @Nullable Content followed)
    implements CommandGuard<S> {
  @Override
  public Optional<CommandUser> user() {
    return Optional.ofNullable(caller).map(it -> new CommandUser(it.id(), it.groups()));
  }

  @Override
  public Check<S> admit(S state, boolean exists) {
    Content old = exists ? states.of(type, state) : Content.ABSENT;
    if (caller != null) {
      if (isLagging.getAsBoolean()) {
        throw new EntityUnavailableException(
            "this node has not caught up with a majority within converge.access.max-lag;"
                + " retry, or use another node",
            null);
      }
      book.admit(type, id, caller, followed == null ? old : followed, exists);
    }
    return new Check<>() {
      private @Nullable S checked;
      private boolean sawLive;

      // A patch under last-writer-wins writes all that its author saw. A user can name any old
      // context, and would then read its values in the result.
      @Override
      @SuppressWarnings("unchecked") // S is the document's state
      public S disclosed(S seen) {
        sawLive = seen instanceof Document.State it && it.status() == Status.LIVE;
        if (caller != null
            && book.writesWhole(type)
            && seen instanceof Document.State earlier
            && state instanceof Document.State present
            && earlier.status() == Status.LIVE
            && !earlier.equals(present)
            && !book.mayReadHistory(type, id, caller, followed == null ? old : followed)) {
          return (S) new Document.State(Status.LIVE, present.fields(), earlier.deletions());
        }
        return seen;
      }

      @Override
      public void persisting(Supplier<S> after) {
        if (followed == null || book.schemaOf(type).isPresent()) {
          S next = after.get();
          book.check(type, id, caller, baseOf(next), states.of(type, next));
          checked = next;
        }
      }

      // A resolver can keep only a part of a write. With an old context and clock, a user could
      // otherwise satisfy a rule with the part that is certain to lose.
      @Override
      public void resolved(S merged) {
        if (caller != null
            && followed == null
            && !merged.equals(checked)
            && !merged.equals(state)) {
          Content before = baseOf(merged);
          Content next = states.of(type, merged);
          book.requireRule(type, id, caller, before, next, next.changedSince(before));
        }
      }

      /** Returns the content that a write changes, and checks the right to start a new one. */
      private Content baseOf(S after) {
        if (!isRecreated(state, after)) {
          return old;
        }
        if (caller != null
            && followed == null
            && !book.rulesOf(type).mayRecreate(caller, id, old)) {
          if (!sawLive) {
            throw book.denied(type, id, caller, old, book.rulesOf(type).recreation());
          }
          // An update that raced with the deletion, and happens to set every field.
          Content next = states.of(type, after);
          book.requireRule(type, id, caller, old, next, next.changedSince(old));
        }
        return Content.ABSENT;
      }

      @Override
      public void unchanged() {
        // Success would tell a missing entity from one that the user may not read.
        if (caller != null && followed == null && !exists) {
          throw RuleBook.denied(type, id);
        }
      }
    };
  }

  /**
   * Returns whether a write recreates a deleted document. One whose author had not seen the
   * deletion keeps the old fields, and is an update.
   */
  private static boolean isRecreated(Object before, Object after) {
    return before instanceof Document.State old
        && after instanceof Document.State next
        && old.status() == Status.DELETED
        && next.status() == Status.LIVE
        && next.fields().entrySet().stream()
            .noneMatch(field -> field.getValue().equals(old.fields().get(field.getKey())));
  }
}
