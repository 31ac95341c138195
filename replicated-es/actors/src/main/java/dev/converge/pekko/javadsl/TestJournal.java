package dev.converge.pekko.javadsl;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.fold.EntityModel;
import dev.converge.engine.fold.EventContext;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.internal.fold.CopyingModel;
import dev.converge.engine.internal.fold.Lineage;
import dev.converge.engine.internal.fold.UserCode;
import dev.converge.entity.internal.KitChecks;
import dev.converge.entity.internal.StoredStates;
import dev.converge.entity.internal.value.Copies;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.entity.ActorLink;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;

/**
 * The entity of an {@link EventSourcedBehaviorTestKit} during one run of its actor. Thread-safe.
 */
final class TestJournal implements ActorLink {
  private static final ReplicaId REPLICA = new ReplicaId("test", 1);

  /** Prepares the journals of the test kits' actors, while they run their setup. */
  static final Map<ActorRef<?>, Starter> STARTING = new ConcurrentHashMap<>();

  final CompletableFuture<Boolean> stopped = new CompletableFuture<>();
  volatile @Nullable Throwable lastFailure;

  private final EntityType<?, Object, Object> type;
  private final String id;
  private final EntityModel<Object, Object> model;
  private final KitChecks checks;
  private final Actor actor;
  private final List<Folded<Object>> events = new ArrayList<>();
  private Object state;

  /** The events of the actor's earlier runs, and the recipient of its journal. */
  record Starter(List<Folded<Object>> events, CompletableFuture<TestJournal> opened) {}

  /** A message that reaches the journal after the actor's earlier commands have ended. */
  record Barrier(CompletableFuture<Boolean> reached) implements DeadLetterSuppression {}

  private TestJournal(EntityType<?, Object, Object> type, String id, Actor actor) {
    this.type = type;
    this.id = id;
    this.actor = actor;
    this.checks = new KitChecks(type);
    this.model = checks.model(type.factory().apply(id).model());
    this.state = model.emptyState();
  }

  /** Returns the journal of a test kit's actor; null for any other actor. */
  @SuppressWarnings("unchecked") // see ActorType
  static @Nullable TestJournal open(
      ActorContext<?> context, EntityType<?, ?, ?> type, String id, Actor actor) {
    Starter starter = STARTING.remove(context.getSelf());
    if (starter == null) {
      return null;
    }
    Spawner.serializeWith(type, context.getSystem(), true);
    TestJournal journal;
    try {
      journal = new TestJournal((EntityType<?, Object, Object>) type, id, actor);
      journal.append(starter.events());
    } catch (RuntimeException | AssertionError e) {
      starter.opened().completeExceptionally(e);
      throw new IllegalStateException(e); // an error would end the actor system
    }
    starter.opened().complete(journal);
    return journal;
  }

  @Override
  public CompletableFuture<EntityAnswer<Object>> run(Request request, Borrower borrower) {
    if (request.command instanceof Barrier barrier) {
      barrier.reached().complete(true);
      return CompletableFuture.completedFuture(answer());
    }
    request.response.whenComplete((_, error) -> lastFailure = error);
    return CompletableFuture.supplyAsync(
        () -> {
          EntityAnswer<Object> before = answer();
          Effect<Object> effect = borrower.handle(before.state(), before.version(), 0);
          if (effect instanceof Effect.Refuse<Object> refusal) {
            throw new CommandRefusedException(refusal.code(), refusal.reason());
          } else if (effect instanceof Effect.Persist<Object> persist) {
            try {
              append(stored(persist.events(), before.version()));
            } catch (RuntimeException e) {
              throw UserCode.failure("the event handler or a codec", e);
            }
          }
          return answer();
        },
        borrower::execute);
  }

  List<Folded<Object>> stored(List<?> payloads, VersionVector after) {
    List<Folded<Object>> stored = new ArrayList<>();
    VersionVector version = after;
    for (Object payload : payloads) {
      Object decoded = checks.readBack(type, payload);
      var event = ActorInstance.eventAfter(version, REPLICA, nowMillis(), decoded);
      stored.add(new Folded<>(event, Decision.apply(), List.of(), null, true));
      version = version.with(REPLICA, event.dot().sequence());
    }
    return stored;
  }

  private synchronized void append(List<Folded<Object>> more) {
    Lineage<Object, Object> trial = Lineage.of(model, state);
    for (Folded<Object> one : more) {
      trial.apply(one.event().payload(), EventContext.of(one.event(), one.decision(), List.of()));
    }
    Object after = trial.finish();
    CopyingModel.checkCopyable(model, after);
    if (type.states() != null) {
      var unused = StoredStates.current(type.states()).encode(after);
    }
    state = after;
    events.addAll(more);
    actor.changed(false);
  }

  private synchronized EntityAnswer<Object> answer() {
    VersionVector version = VersionVector.empty().with(REPLICA, events.size());
    return new EntityAnswer<>(
        id, Copies.of(state), version, true, SessionToken.EMPTY, List.of(), 0);
  }

  boolean hasStashed() {
    return actor.stashed() > 0;
  }

  Object state() {
    return ActorType.of(type).unwrap(answer().state());
  }

  synchronized int size() {
    return events.size();
  }

  synchronized List<Folded<Object>> eventsFrom(int first) {
    return List.copyOf(events.subList(first, events.size()));
  }

  @Override
  public synchronized CompletionStage<Update> read(@Nullable VersionVector after) {
    EntityAnswer<Object> present = answer();
    List<Folded<Object>> unseen = after == null ? List.of() : eventsFrom((int) after.get(REPLICA));
    return CompletableFuture.completedFuture(
        new Update(present.state(), unseen, present.version(), false));
  }

  @Override
  public long nowMillis() {
    return ReplicationContext.WITHOUT_NODE.millis();
  }

  @Override
  public String replica() {
    return REPLICA.name();
  }

  @Override
  public Set<String> replicas() {
    return Set.of(replica());
  }

  @Override
  public Set<Request> detach(List<Request> unfinished) {
    stopped.complete(true);
    return Set.of();
  }

  @Override
  public Consumer<Request> forwarder() {
    throw new IllegalStateException("a test kit does not dismiss its actor");
  }
}
