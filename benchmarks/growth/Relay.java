import dev.converge.engine.fold.EventContext;
import dev.converge.node.entity.DerivedType;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;

/** The plugin of cluster.mjs. Each event sends its number to a copy, which checks their order. */
public final class Relay extends DerivedType<Relay.Step, Relay.Step, Relay.State> {
  public sealed interface Step {}

  public record Send() implements Step {}

  public record Receive(int number) implements Step {}

  public record State(int count, boolean ordered) {}

  private static final EntityType<Step, Step, State> PLAIN =
      EntityType.<Step, Step, State>of("relay", Entity::new).withStates();

  public Relay() {
    super(
        PLAIN.onFinal(
            "copy",
            Send.class,
            (send, at) -> at.run(PLAIN, at.id() + "-copy", new Receive(at.state().count()))));
  }

  private static final class Entity extends ReplicatedEntity<Step, Step, State> {
    @Override
    public State emptyState() {
      return new State(0, true);
    }

    @Override
    public Effect<Step> onCommand(State state, Step command) {
      return Effect.persist(command);
    }

    @Override
    public State onEvent(State state, Step event, EventContext context) {
      int count = state.count() + 1;
      boolean isNext = !(event instanceof Receive it) || it.number() == count;
      return new State(count, state.ordered() && isNext);
    }
  }
}
