package dev.converge.node.rules.internal;

import dev.converge.entity.internal.builtin.Document;
import dev.converge.entity.internal.builtin.Document.Status;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.security.access.User;
import dev.converge.pekko.CommandUser;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.entity.command.CommandGuard;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies the rules and the schema to one caller's write.
 *
 * @param author null for a caller who is not subject to the rules
 * @param outcomes gets the contents before and after a write that is allowed; the last call counts
 */
record WriteGuard<S>(
    EntityRules rules,
    States states,
    Ancestors ancestors,
    BooleanSupplier isLagging,
    @Nullable User author,
    BiConsumer<Content, Content> outcomes)
    implements CommandGuard<S> {
  @Override
  public Optional<CommandUser> user() {
    return Optional.ofNullable(author).map(it -> new CommandUser(it.id(), it.groups()));
  }

  @Override
  public Check<S> admit(S state, boolean exists) {
    RuleBook book = rules.book();
    String type = rules.type();
    boolean hasOwnRules = !book.isLike(type);
    Content old = exists ? states.of(type, state) : Content.ABSENT;
    boolean isDeleted = old.status() == Status.DELETED;
    User caller =
        author != null && isDeleted
            ? ancestors.beforeDeletion(author, Keys.key(type, rules.id()))
            : author;
    if (caller != null) {
      if (isLagging.getAsBoolean()) {
        throw new EntityUnavailableException(
            "this node has not caught up with a majority within converge.access.max-lag;"
                + " retry, or use another node",
            null);
      }
      rules.admit(caller, old, exists);
    }
    return new Check<>() {
      private @Nullable S checked;
      private boolean sawLive;
      private boolean isDecision;
      private boolean isRestore;

      @Override
      public void deciding(@Nullable Object command) {
        isDecision = command == null;
        isRestore =
            isDeleted
                && command instanceof Document.Command given
                && given.undated() instanceof Document.Command.Restore;
      }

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
            && !rules.mayReadHistory(caller, old)) {
          return (S) new Document.State(Status.LIVE, present.fields(), earlier.deletions());
        }
        return seen;
      }

      @Override
      public void persisting(Supplier<S> after) {
        if (isRestore) {
          if (caller != null) {
            rules.requireRestore(caller, old);
          }
          outcomes.accept(old, Content.live(old.doc()));
        } else if (hasOwnRules || book.schemaOf(type).isPresent()) {
          S next = after.get();
          Content content = states.of(type, next);
          if (isDecision) {
            checkRevival(next);
          }
          rules.check(caller, baseOf(next), content);
          outcomes.accept(old, content);
          checked = next;
        }
      }

      // A resolver can keep only a part of a write. With an old context and clock, a user could
      // otherwise satisfy a rule with the part that is certain to lose.
      @Override
      public void resolved(S merged) {
        checkRevival(merged);
        if (caller != null && hasOwnRules && !merged.equals(checked)) {
          Content next = states.of(type, merged);
          if (!isRestore && !merged.equals(state)) {
            Content before = baseOf(merged);
            rules.requireRule(caller, before, next, next.changedSince(before));
          }
          outcomes.accept(old, next);
        }
      }

      /** An update that loses to the deletion is harmless, so only the outcome is checked. */
      private void checkRevival(S after) {
        if (isDeleted
            && caller != null
            && hasOwnRules
            && states.of(type, after).status() == Status.LIVE
            && !rules.mayRevive(caller, old)) {
          throw rules.denied(caller, old, type + "." + book.rulesOf(type).recreation().key());
        }
      }

      /** Returns the content that a write changes, and checks the right to start a new one. */
      private Content baseOf(S after) {
        if (!isRecreated(state, after)) {
          return old;
        }
        if (caller != null && hasOwnRules && !rules.mayRecreate(caller, old)) {
          if (!sawLive) {
            throw rules.denied(caller, old, type + "." + book.rulesOf(type).recreation().key());
          }
          // An update that raced with the deletion, and happens to set every field.
          Content next = states.of(type, after);
          rules.requireRule(caller, old, next, next.changedSince(old));
        }
        return Content.ABSENT;
      }

      @Override
      public void unchanged() {
        // Success would tell a missing entity from one that the user may not read.
        if (caller != null && hasOwnRules && !exists) {
          throw book.denied(type, rules.id());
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
