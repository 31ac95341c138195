package dev.converge.pekko;

import dev.converge.crdt.clock.Dot;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.testkit.CommandResult;
import dev.converge.engine.testkit.ReplicatedEntityTestKit;
import dev.converge.engine.testkit.TestReplica;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Runs the {@linkplain Reaction reactions} of entities in test kits. As on a node, the replica that
 * wrote an event reacts to it, and sends its commands to the target's replica of the same name.
 *
 * <pre>{@code
 * var order = EntityTestKit.of(new Order(), "a", "b");
 * var stock = EntityTestKit.of(new Stock(), "a", "b");
 * var reactions = ReactionTestKit.create().add(Order.TYPE, "o1", order).add(Stock.TYPE, "tea", stock);
 * order.at("a").run(new Place("tea"));
 * order.deliverAll().makeFinal();
 * reactions.runDue();
 * }</pre>
 *
 * <p>Commands complete without waiting for a majority. Not thread-safe.
 */
public final class ReactionTestKit {
  private record Entity<C, E, S>(
      EntityType<C, E, S> type, String id, ReplicatedEntityTestKit<S, E, C> kit) {}

  private record Due(String name, Supplier<CompletionStage<?>> call) {}

  private final Map<String, Entity<?, ?, ?>> entities = new LinkedHashMap<>();
  private final Set<String> done = new HashSet<>();

  private ReactionTestKit() {}

  /** Creates a kit without entities. */
  public static ReactionTestKit create() {
    return new ReactionTestKit();
  }

  /**
   * Adds an entity that has reactions or receives their commands.
   *
   * @throws IllegalArgumentException if it was added before
   */
  public <C, E, S> ReactionTestKit add(
      EntityType<C, E, S> type, String id, ReplicatedEntityTestKit<S, E, C> kit) {
    if (entities.putIfAbsent(type.key(id), new Entity<>(type, id, kit)) != null) {
      throw new IllegalArgumentException("entity " + type.name() + "/" + id + " was added twice");
    }
    return this;
  }

  /**
   * Calls the reactions that are due now, one at a time: {@code onStored} for events that a
   * majority of the replicas has, and {@code onFinal} after {@link
   * ReplicatedEntityTestKit#makeFinal}. Reactions to the events of their commands need another
   * call.
   *
   * @return the number of calls
   * @throws AssertionError if a call fails; it then remains due
   */
  public int runDue() {
    List<Due> all = new ArrayList<>();
    for (Entity<?, ?, ?> entity : entities.values()) {
      collect(entity, all);
    }
    for (Due due : all) {
      await(due);
      done.add(due.name());
    }
    return all.size();
  }

  /** Makes all past calls due again, as a crash can, to test that they are idempotent. */
  public ReactionTestKit forgetProgress() {
    done.clear();
    return this;
  }

  private <C, E, S> void collect(Entity<C, E, S> entity, List<Due> into) {
    for (TestReplica<S, E, C> replica : entity.kit().all()) {
      for (Folded<E> outcome : replica.history()) {
        if (outcome.dot().replica().name().equals(replica.name())) {
          collect(entity, replica, outcome, into);
        }
      }
    }
  }

  private <C, E, S> void collect(
      Entity<C, E, S> entity, TestReplica<S, E, C> writer, Folded<E> outcome, List<Due> into) {
    String type = entity.type().name();
    Dot dot = outcome.dot();
    List<TestReplica<S, E, C>> replicas = entity.kit().all();
    long holders = replicas.stream().filter(one -> one.vector().contains(dot)).count();
    for (NamedReaction<E, S> reaction : NamedReaction.allOf(entity.type())) {
      String name =
          "reaction '" + reaction.name() + "' to event " + dot + " of " + type + "/" + entity.id();
      boolean isDue = reaction.awaitsFinality() ? outcome.isFinal() : holders > replicas.size() / 2;
      if (!isDue || done.contains(name)) {
        continue;
      }
      if (reaction.appliesTo(outcome)) {
        FinalEvent<E> event = new FinalEvent<>(type, entity.id(), outcome);
        S state = writer.stateAfter(dot);
        into.add(new Due(name, () -> reaction.call(event, state, new CommandsAt(writer.name()))));
      } else {
        done.add(name); // a node decides once, too
      }
    }
  }

  private static void await(Due due) {
    try {
      due.call().get().toCompletableFuture().join();
    } catch (RuntimeException e) {
      throw new AssertionError(due.name() + " failed: " + e, e);
    }
  }

  /** Runs commands on the replicas of one name. */
  private final class CommandsAt implements NamedReaction.Commands {
    private final String replica;

    CommandsAt(String replica) {
      this.replica = replica;
    }

    @Override
    @SuppressWarnings("unchecked") // the entity was added under its type's name
    public <C, T> CompletionStage<T> run(
        EntityType<C, ?, T> type, String id, C command, OriginId request) {
      Entity<C, Object, T> target = (Entity<C, Object, T>) entities.get(type.key(id));
      if (target == null) {
        throw new IllegalArgumentException(
            "entity " + type.name() + "/" + id + " not found; add it to the ReactionTestKit");
      }
      CommandResult<T, Object, C> result = target.kit().at(replica).run(command, request);
      CompletableFuture<T> state = new CompletableFuture<>();
      if (result.refusal().isPresent()) {
        state.completeExceptionally(new CommandRefusedException(result.refusal().get()));
      } else {
        state.complete(result.state());
      }
      return state;
    }
  }
}
