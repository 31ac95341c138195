package dev.converge.node.lifecycle;

import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.DeletePolicy;
import dev.converge.engine.conflict.Resolvers;
import dev.converge.engine.fold.EventContext;
import dev.converge.engine.view.Deletable;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.time.Duration;

/** The custom type of {@code docs/expiry.md}. */
final class Draft extends ReplicatedEntity<Draft.Change, Draft.Change, Draft.State> {
  static final EntityType<Change, Change, State> TYPE =
      EntityType.of("draft", Draft::new)
          .withStates()
          .expireAfter(Duration.ofDays(14), draft -> draft.text().live().isPresent(), new Expire())
          .purgeAfter(
              Duration.ofDays(30), draft -> !draft.text().deletions().isEmpty(), new Purge())
          .internal(Expire.class)
          .internal(Purge.class);

  sealed interface Change {}

  record Write(String line) implements Change {}

  record Expire() implements Change {}

  record Purge() implements Change {}

  record State(Deletable<String> text) {}

  @Override
  public State emptyState() {
    return new State(Deletable.absent());
  }

  @Override
  public Effect<Change> onCommand(State draft, Change command) {
    return Effect.persist(command);
  }

  @Override
  public State onEvent(State draft, Change event, EventContext context) {
    Deletable<String> text = draft.text();
    if (event instanceof Write write) {
      return new State(text.update(context, "", before -> before + write.line()));
    }
    return new State(
        event instanceof Expire ? text.delete(context) : text.forget(context.dependencies()));
  }

  @Override
  public ConflictResolver<State, Change> conflicts() {
    return Resolvers.deleteUpdate(
        DeletePolicy.UPDATE_WINS,
        event -> event instanceof Purge ? null : "text",
        event -> event instanceof Expire);
  }
}
