package dev.converge.node.rules;

import dev.converge.node.entity.Document.Status;
import dev.converge.node.security.access.User;
import dev.converge.pekko.CommandUser;
import dev.converge.pekko.entity.command.CommandGuard;
import dev.converge.pekko.wire.Keys;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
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
    }

    @Override
    public Optional<CommandUser> user() {
      return Optional.of(new CommandUser(caller.id(), author().groups()));
    }

    @Override
    public Check<Object> admit(Object state, boolean exists) {
      outcome = null;
      granted = Set.of();
      EntityRules rules = new EntityRules(book, Keys.typeOf(key), Keys.idOf(key), this::ancestor);
      return new WriteGuard<>(rules, states, isLagging, author(), this::changed)
          .admit(state, exists);
    }
  }
}
