package dev.converge.node.rules.internal;

import dev.converge.entity.internal.builtin.Document.Status;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.security.access.User;
import dev.converge.pekko.CommandUser;
import dev.converge.replica.entity.command.CommandGuard;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The guards of one attempt at a user's batch. Each part is judged with the outcomes of the parts
 * before it. Used by one thread at a time.
 */
final class BatchGuards {
  private final RuleBook book;
  private final States states;
  private final BooleanSupplier isLagging;
  private final Ancestors ancestors;
  private final User caller;
  private final List<Part> parts = new ArrayList<>();

  BatchGuards(
      RuleBook book, States states, BooleanSupplier isLagging, Ancestors ancestors, User caller) {
    this.book = book;
    this.states = states;
    this.isLagging = isLagging;
    this.ancestors = ancestors;
    this.caller = caller;
  }

  /** Returns the guard of the next part. */
  CommandGuard<Object> add(String key) {
    Part part = new Part(key, parts.size());
    parts.add(part);
    return part;
  }

  private final class Part implements CommandGuard<Object> {
    private final String key;
    private final int index;

    /** Null while the part has no effect. */
    private @Nullable Content outcome;

    private Set<String> granted = Set.of();
    private @Nullable Admission admission;

    Part(String key, int index) {
      this.key = key;
      this.index = index;
    }

    private User author() {
      User user = caller;
      for (Part earlier : parts.subList(0, index)) {
        user = user.with(earlier.granted);
      }
      return user;
    }

    private Content ancestor(String wanted) {
      for (Part earlier : parts.subList(0, index)) {
        if (earlier.outcome != null && earlier.key.equals(wanted)) {
          return earlier.outcome;
        }
      }
      return ancestors.get(wanted);
    }

    private void changed(Content old, Content next) {
      outcome = next;
      granted =
          old.status() == Status.LIVE
              ? Set.of()
              : book.granted(caller, Keys.typeOf(key), Keys.idOf(key), next);
      if (old.status() == Status.DELETED && next.status() == Status.LIVE) {
        granted = ancestors.beforeDeletion(caller, key).with(granted).groups();
      }
    }

    @Override
    public Optional<CommandUser> user() {
      return Optional.of(new CommandUser(caller.id(), author().groups()));
    }

    @Override
    public Check<Object> admit(Object state, boolean exists) {
      admission = new Admission(state, exists);
      return admission;
    }

    /** The checks of a part, which are repeated if an earlier part turns out differently. */
    private final class Admission implements Check<Object> {
      private final Object state;
      private final boolean exists;
      private final List<Consumer<Check<Object>>> steps = new ArrayList<>();
      private Check<Object> check;

      Admission(Object state, boolean exists) {
        this.state = state;
        this.exists = exists;
        this.check = admitted(state, exists);
      }

      void repeat() {
        Check<Object> again = admitted(state, exists);
        check = again;
        steps.forEach(step -> step.accept(again));
      }

      @Override
      public void deciding(@Nullable Object command) {
        steps.add(again -> again.deciding(command));
        check.deciding(command);
      }

      @Override
      public Object disclosed(Object seen) {
        steps.add(again -> again.disclosed(seen));
        return check.disclosed(seen);
      }

      @Override
      public void persisting(Supplier<Object> after) {
        steps.add(again -> again.persisting(after));
        check.persisting(after);
      }

      @Override
      public void unchanged() {
        steps.add(Check::unchanged);
        check.unchanged();
      }

      // Later parts were judged with this one as written. With an old context, a user could
      // otherwise borrow the groups of a write that is certain to lose.
      @Override
      public void resolved(Object merged) {
        Content expected = outcome;
        check.resolved(merged);
        if (!Objects.equals(expected, outcome)) {
          for (Part later : parts.subList(index + 1, parts.size())) {
            Objects.requireNonNull(later.admission).repeat();
          }
        }
      }
    }

    private Check<Object> admitted(Object state, boolean exists) {
      outcome = null;
      granted = Set.of();
      EntityRules rules = new EntityRules(book, Keys.typeOf(key), Keys.idOf(key), this::ancestor);
      return new WriteGuard<>(rules, states, ancestors, isLagging, author(), this::changed)
          .admit(state, exists);
    }
  }
}
