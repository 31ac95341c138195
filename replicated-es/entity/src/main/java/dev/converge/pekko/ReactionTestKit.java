package dev.converge.pekko;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.internal.Backports;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.testkit.CommandResult;
import dev.converge.engine.testkit.ReplicatedEntityTestKit;
import dev.converge.engine.testkit.TestReplica;
import dev.converge.entity.internal.NamedReaction;
import dev.converge.entity.internal.value.Copies;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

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
 * <p>Commands and reads complete without waiting for a majority, and the test delivers the events
 * of a batch for each entity. Indexes, escrows and schedules need a {@code ClusterTestKit}; here,
 * the test {@linkplain #onFind supplies} the pages of a query. Not thread-safe.
 */
public final class ReactionTestKit {
  private record Entity<C, E, S>(
      EntityType<C, E, S> type, String id, ReplicatedEntityTestKit<S, E, C> kit) {}

  /** A call; {@code event} orders it among those of its entity. */
  private record Call(
      String name,
      String source,
      String reaction,
      ReplicatedEvent<?> event,
      boolean isDue,
      Supplier<CompletionStage<?>> run) {}

  private final Map<String, Entity<?, ?, ?>> entities = new LinkedHashMap<>();
  private final Set<String> done = new HashSet<>();

  /** {reaction → the entity types that it has sent commands to}. */
  private final Map<String, Set<String>> targets = new HashMap<>();

  /** {source and target → the replica that ran the last command}. */
  private final Map<List<String>, String> lastSentAt = new HashMap<>();

  /** {request of a batch that has taken effect → {entity → its events}}. */
  private final Map<OriginId, Map<String, List<Dot>>> batches = new HashMap<>();

  private final Map<String, Function<EntityQuery<?>, ?>> pages = new HashMap<>();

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
   * Sets the function that returns a page for each query of a type, such as an {@code IndexPage}.
   */
  public ReactionTestKit onFind(EntityType<?, ?, ?> type, Function<EntityQuery<?>, ?> page) {
    pages.put(type.name(), page);
    return this;
  }

  /**
   * Calls the reactions that are due now, one at a time: {@code onStored} for events that a
   * majority of the replicas has, and {@code onFinal} after {@link
   * ReplicatedEntityTestKit#makeFinal}. Reactions to the events of their commands need another
   * call. An entity's calls run in the order of its events; as on a node, one that sends commands
   * waits while an earlier call that sends commands to the same type is not due.
   *
   * @return the number of calls
   * @throws AssertionError if a call fails; it then remains due
   */
  public int runDue() {
    List<Call> all = new ArrayList<>();
    for (Entity<?, ?, ?> entity : entities.values()) {
      List<Call> own = new ArrayList<>();
      collect(entity, own);
      own.sort(Comparator.comparing(Call::event, ReplicatedEvent.TOTAL_ORDER));
      all.addAll(own);
    }
    List<Call> open = new ArrayList<>();
    for (Call call : all) {
      if (call.isDue() && open.stream().noneMatch(earlier -> holdsUp(earlier, call))) {
        await(call);
        done.add(call.name());
      } else {
        open.add(call);
      }
    }
    return all.size() - open.size();
  }

  private boolean holdsUp(Call earlier, Call later) {
    return earlier.source().equals(later.source())
        && !earlier.event().dot().equals(later.event().dot())
        && !Collections.disjoint(targetsOf(earlier.reaction()), targetsOf(later.reaction()));
  }

  private Set<String> targetsOf(String reaction) {
    return targets.computeIfAbsent(reaction, name -> new HashSet<>());
  }

  /** Makes all past calls due again, as a crash can, to test that they are idempotent. */
  public ReactionTestKit forgetProgress() {
    done.clear();
    return this;
  }

  private <C, E, S> void collect(Entity<C, E, S> entity, List<Call> into) {
    for (TestReplica<S, E, C> replica : entity.kit().all()) {
      for (Folded<E> outcome : replica.history()) {
        if (outcome.dot().replica().name().equals(replica.name())) {
          collect(entity, replica, outcome, into);
        }
      }
    }
  }

  private <C, E, S> void collect(
      Entity<C, E, S> entity, TestReplica<S, E, C> writer, Folded<E> outcome, List<Call> into) {
    String type = entity.type().name();
    Dot dot = outcome.dot();
    List<TestReplica<S, E, C>> replicas = entity.kit().all();
    long holders = replicas.stream().filter(one -> one.vector().contains(dot)).count();
    for (NamedReaction<E, S> reaction : entity.type().options().reactions()) {
      String name =
          "reaction '" + reaction.name() + "' to event " + dot + " of " + type + "/" + entity.id();
      boolean isDue = reaction.awaitsFinality() ? outcome.isFinal() : holders > replicas.size() / 2;
      if (done.contains(name)) {
        continue;
      }
      if (reaction.appliesTo(outcome)) {
        FinalEvent<E> event = new FinalEvent<>(type, entity.id(), outcome);
        S state = writer.stateAfter(dot);
        String source = entity.type().key(entity.id());
        CommandsAt commands = new CommandsAt(writer.name(), source, reaction.name());
        into.add(
            new Call(
                name,
                source,
                reaction.name(),
                outcome.event(),
                isDue,
                () -> reaction.call(event, state, commands)));
      } else if (isDue) {
        done.add(name); // a node decides once, too
      }
    }
  }

  private static void await(Call due) {
    try {
      due.run().get().toCompletableFuture().join();
    } catch (RuntimeException e) {
      throw new AssertionError(due.name() + " failed: " + e, e);
    }
  }

  /** Runs commands on the replicas of one name. */
  private final class CommandsAt implements NamedReaction.Commands {
    private final String replica;
    private final String source;
    private final String reaction;

    CommandsAt(String replica, String source, String reaction) {
      this.source = source;
      this.reaction = reaction;
      this.replica = replica;
    }

    @SuppressWarnings("unchecked") // the entity was added under its type's name
    private <C, T> Entity<C, Object, T> entity(EntityType<C, ?, T> type, String id) {
      Entity<C, Object, T> target = (Entity<C, Object, T>) entities.get(type.key(id));
      if (target == null) {
        throw new IllegalArgumentException(
            "entity " + type.name() + "/" + id + " not found; add it to the ReactionTestKit");
      }
      return target;
    }

    private <C, T> Entity<C, Object, T> target(EntityType<C, ?, T> type, String id) {
      Entity<C, Object, T> target = entity(type, id);
      targetsOf(reaction).add(type.name());
      catchUp(target.kit(), lastSentAt.put(List.of(source, type.key(id)), replica));
      return target;
    }

    @Override
    public <T> CompletionStage<T> get(EntityType<?, ?, T> type, String id) {
      ReplicatedEntityTestKit<T, ?, ?> kit = entity(type, id).kit();
      catchUp(kit, lastSentAt.get(List.of(source, type.key(id))));
      return CompletableFuture.completedFuture(kit.at(replica).state());
    }

    @Override
    @SuppressWarnings("unchecked") // the test knows the class of the page
    public <P> CompletionStage<P> find(EntityType<?, ?, ?> type, EntityQuery<P> query) {
      Function<EntityQuery<?>, ?> page = pages.get(type.name());
      if (page == null) {
        throw new IllegalStateException(
            ("entity type '" + type.name() + "' cannot be queried, because ReactionTestKit has no")
                + " indexes; supply the page with onFind, or use a ClusterTestKit");
      }
      return CompletableFuture.completedFuture((P) page.apply(query));
    }

    @Override
    public CompletionStage<List<EntityAnswer<?>>> run(
        CommandBatch<?> batch, OriginId request, byte[] content) {
      CompletableFuture<List<EntityAnswer<?>>> result = new CompletableFuture<>();
      Map<String, List<Dot>> written = new HashMap<>();
      for (CommandBatch.Member<?, ?> part : batch.parts()) {
        target(part.type(), part.id());
        if (written.put(part.type().key(part.id()), List.of()) != null) {
          throw new IllegalArgumentException(
              "the batch has two commands for "
                  + part.type().name()
                  + "/"
                  + part.id()
                  + "; combine them into one");
        }
      }
      Map<String, List<Dot>> earlier = batches.get(request);
      for (CommandBatch.Member<?, ?> part : batch.parts()) {
        RuntimeException refusal =
            earlier == null
                ? refusalOf(part)
                : earlier.keySet().equals(written.keySet())
                    ? null
                    : new RequestReusedException(request);
        if (refusal != null) {
          result.completeExceptionally(batch.refusalOf(part, refusal));
          return result;
        }
      }
      if (earlier == null) {
        batch
            .parts()
            .forEach(part -> written.put(part.type().key(part.id()), write(part, request)));
        if (written.values().stream().anyMatch(events -> !events.isEmpty())) {
          batches.put(request, written);
        }
      }
      List<EntityAnswer<?>> answers = new ArrayList<>();
      batch.parts().forEach(part -> answers.add(answer(part, earlier == null ? written : earlier)));
      result.complete(answers);
      return result;
    }

    /** Decides a part without running it; returns null if it would be accepted. */
    private <C, T> @Nullable CommandRefusedException refusalOf(CommandBatch.Member<C, T> part) {
      Entity<C, Object, T> target = entity(part.type(), part.id());
      T state = Copies.of(target.kit().at(replica).state());
      try {
        Effect<Object> effect =
            target.type().factory().apply(part.id()).onCommand(state, part.command(), () -> state);
        return effect instanceof Effect.Refuse<Object> refusal
            ? new CommandRefusedException(refusal.code(), refusal.reason())
            : null;
      } catch (IllegalArgumentException e) {
        return new CommandRefusedException(String.valueOf(e.getMessage()));
      }
    }

    private <C, T> List<Dot> write(CommandBatch.Member<C, T> part, OriginId request) {
      TestReplica<T, Object, C> at = entity(part.type(), part.id()).kit().at(replica);
      return Backports.listOf(
          at.run(part.command(), request).persisted().stream().map(ReplicatedEvent::dot));
    }

    private EntityAnswer<?> answer(CommandBatch.Member<?, ?> part, Map<String, List<Dot>> written) {
      TestReplica<?, ?, ?> at = entity(part.type(), part.id()).kit().at(replica);
      List<Dot> events = written.getOrDefault(part.type().key(part.id()), List.of());
      return new EntityAnswer<>(
          part.id(), at.state(), at.vector(), false, SessionToken.EMPTY, events, 0);
    }

    @Override
    public <C, T> CompletionStage<T> run(
        EntityType<C, ?, T> type, String id, C command, OriginId request) {
      Entity<C, Object, T> target = target(type, id);
      CommandResult<T, Object, C> result = target.kit().at(replica).run(command, request);
      CompletableFuture<T> state = new CompletableFuture<>();
      if (result.refusal().isPresent()) {
        state.completeExceptionally(
            new CommandRefusedException(result.refusalCode().get(), result.refusal().get()));
      } else {
        state.complete(result.state());
      }
      return state;
    }

    /** Stands for the majority read by which a node sees the commands that others have sent. */
    private void catchUp(ReplicatedEntityTestKit<?, ?, ?> target, @Nullable String earlier) {
      if (earlier != null && !earlier.equals(replica)) {
        try {
          target.deliver(earlier, replica);
        } catch (IllegalStateException partitioned) {
          // The test has cut this link, and commands in the kit do not wait for a majority.
        }
      }
    }
  }
}
