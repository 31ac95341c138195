package dev.converge.node.ddata;

import dev.converge.node.ddata.Replicator.Command;
import dev.converge.node.ddata.Replicator.Delete;
import dev.converge.node.ddata.Replicator.Get;
import dev.converge.node.ddata.Replicator.GetReplicaCount;
import dev.converge.node.ddata.Replicator.ReplicaCount;
import dev.converge.node.ddata.Replicator.Subscribe;
import dev.converge.node.ddata.Replicator.SubscribeResponse;
import dev.converge.node.ddata.Replicator.Unsubscribe;
import dev.converge.node.ddata.Replicator.Update;
import dev.converge.node.ddata.Translation.Existence;
import dev.converge.node.replicator.internal.ReplicatorSupport;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.internal.binding.EntitiesBinding;
import dev.converge.node.store.internal.binding.EntitiesBinding.Node;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.jspecify.annotations.Nullable;

/**
 * The actor in front of the store's replicator. It waits for the system's node, and restores the
 * order that programs know from Pekko's replicator, which works in memory.
 */
final class ViewActor {
  /** The wait for a node that starts, and for a response beyond the request's own timeout. */
  static final Duration LIMIT = Duration.ofMinutes(1);

  private static final Duration STALL_CHECK = Duration.ofSeconds(3);

  /** Below the number at which the store's replicator refuses requests. */
  private static final int MAX_IN_FLIGHT = 9_000;

  /** A step that must run in the actor. */
  record Task(Runnable step) implements Command {}

  private final ActorContext<Command> context;
  private final EntitiesBinding binding;
  private final Serialization serialization;
  private final ActorRef<dev.converge.node.replicator.Replicator.Command> replicator;
  private final Queue<Command> waiting = new ArrayDeque<>();
  private final KeyOrder keys = new KeyOrder();
  private final ResponseOrder responses = new ResponseOrder();

  /** The child that receives the changes, for each subscriber and key. */
  private final Map<ActorRef<?>, Map<Key<?>, ActorRef<Object>>> subscribers = new HashMap<>();

  private boolean awaitsNode;
  private int inFlight;

  /** Why the system has no node, while the waiting requests are failed. */
  private @Nullable Throwable failure;

  private int replicas;

  private ViewActor(ActorContext<Command> context) {
    this.context = context;
    this.binding = EntitiesBinding.of(context.getSystem());
    this.serialization = SerializationExtension.get(context.getSystem());
    this.replicator =
        context.spawn(dev.converge.node.replicator.Replicator.following(this::store), "store");
  }

  static Behavior<Command> create() {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> {
          ViewActor actor = new ViewActor(context);
          timers.startTimerWithFixedDelay(new Task(actor.responses::releaseIfStalled), STALL_CHECK);
          return Behaviors.receive(Command.class)
              .onAnyMessage(actor::onCommand)
              .onSignal(Terminated.class, actor::onTerminated)
              .build();
        }));
  }

  /** Called by the store's replicator. */
  private dev.converge.node.store.DistributedData store() {
    CompletableFuture<Node> node = binding.running().toCompletableFuture();
    if (!node.isDone()) {
      throw new IllegalStateException("the node is restarting; retry later");
    }
    return node.join().store();
  }

  private Behavior<Command> onCommand(Command command) {
    if (command instanceof Task task) {
      task.step.run();
    } else {
      waiting.add(command);
    }
    if (awaitsNode || waiting.isEmpty() || inFlight >= MAX_IN_FLIGHT) {
      return Behaviors.same();
    }
    CompletableFuture<Node> node = binding.running().toCompletableFuture();
    if (node.isDone() && !node.isCompletedExceptionally()) {
      admit(node.join(), null);
    } else {
      awaitsNode = true;
      context.pipeToSelf(
          node.orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS),
          (started, error) -> new Task(() -> admit(started, error)));
    }
    return Behaviors.same();
  }

  private void admit(@Nullable Node node, @Nullable Throwable error) {
    awaitsNode = false;
    failure =
        error instanceof TimeoutException
            ? new TimeoutException(
                "the node has not started within a minute; check converge.first-nodes and the cluster")
            : error;
    replicas = node == null ? 0 : node.replicas().getAsInt();
    while (!waiting.isEmpty() && inFlight < MAX_IN_FLIGHT) {
      Command command = waiting.remove();
      switch (command) {
        case Update<?> update -> update(update);
        case Get<?> get -> get(get);
        case Delete<?> delete -> delete(delete);
        case Subscribe<?> subscribe -> subscribe(subscribe);
        case Unsubscribe<?> end -> unsubscribe(end.subscriber(), end.key());
        case GetReplicaCount get -> {
          ReplicaCount count = new ReplicaCount(replicas);
          responses.reserve().accept(() -> get.replyTo().tell(count));
        }
        case Task _ -> {}
      }
    }
  }

  private <A extends ReplicatedData> Translation<A, ?> translation(Key<A> key) {
    return new Translation<>(key, key.kind, new ValueCodec(serialization, key.id()));
  }

  private <A extends ReplicatedData> void update(Update<A> update) {
    Translation<A, ?> to = translation(update.key());
    AtomicReference<Existence> existence = new AtomicReference<>(Existence.UNKNOWN);
    if (to.dependsOnExistence(update.initial())) {
      ask(
          update.key(),
          false,
          Consistency.LOCAL,
          to::get,
          outcome -> existence.set(Existence.of(outcome)));
    }
    Consistency level = Levels.of(update.writeConsistency(), replicas);
    boolean isMet = !Levels.exceeds(update.writeConsistency(), replicas);
    ask(
        update.key(),
        true,
        level,
        (_, replyTo) -> to.update(update, Objects.requireNonNull(existence.get()), level, replyTo),
        respond(level, update.replyTo(), outcome -> to.updated(outcome, isMet)));
  }

  private <A extends ReplicatedData> void get(Get<A> get) {
    Translation<A, ?> to = translation(get.key());
    Consistency level = Levels.of(get.consistency(), replicas);
    boolean isMet = !Levels.exceeds(get.consistency(), replicas);
    ask(get.key(), false, level, to::get, respond(level, get.replyTo(), it -> to.read(it, isMet)));
  }

  private <A extends ReplicatedData> void delete(Delete<A> delete) {
    Translation<A, ?> to = translation(delete.key());
    Consistency level = Levels.of(delete.consistency(), replicas);
    boolean isMet = !Levels.exceeds(delete.consistency(), replicas);
    ask(
        delete.key(),
        true,
        level,
        to::delete,
        respond(level, delete.replyTo(), it -> to.deleted(it, isMet)));
  }

  private boolean isLocal(Consistency level) {
    return replicas <= 1 || level.equals(Consistency.LOCAL);
  }

  private <R> Consumer<Object> respond(
      Consistency level, ActorRef<R> replyTo, Function<Object, R> response) {
    Consumer<Runnable> sender = isLocal(level) ? responses.reserve() : Runnable::run;
    return outcome -> sender.accept(() -> replyTo.tell(response.apply(outcome)));
  }

  private void ask(
      Key<?> key,
      boolean isWrite,
      Consistency level,
      BiFunction<Consistency, ActorRef<Object>, dev.converge.node.replicator.Replicator.Command>
          request,
      Consumer<Object> onOutcome) {
    if (failure != null) {
      onOutcome.accept(failure);
      return;
    }
    inFlight++;
    boolean blocks = isLocal(level);
    Function<Object, Command> finish =
        outcome ->
            new Task(() -> {
              inFlight--;
              onOutcome.accept(outcome);
              if (blocks) {
                keys.finished(key.id());
              }
            });
    // The scheduler refuses very long delays.
    Duration timeout = Collections.min(List.of(level.timeout(), Duration.ofDays(1))).plus(LIMIT);
    keys.submit(
        key.id(),
        isWrite,
        blocks,
        () ->
            ReplicatorSupport.askInOrder(
                context,
                replicator,
                timeout,
                replyTo -> request.apply(level, replyTo),
                finish,
                finish::apply));
  }

  private <A extends ReplicatedData> void subscribe(Subscribe<A> request) {
    ActorRef<SubscribeResponse<A>> subscriber = request.subscriber();
    Translation<A, ?> to = translation(request.key());
    if (failure != null) {
      to.warn(failure); // the subscription still starts once there is a node
    }
    unsubscribe(subscriber, request.key());
    var children = subscribers.computeIfAbsent(subscriber, _ -> new HashMap<>());
    // A change takes its place behind the response to the update that caused it.
    ActorRef<Object> child =
        ReplicatorSupport.spawnSubscriber(
            context,
            change ->
                new Task(() -> {
                  if (children.containsKey(request.key())) {
                    responses.reserve().accept(() -> subscriber.tell(to.changed(change)));
                  }
                }));
    children.put(request.key(), child);
    context.watch(subscriber);
    keys.submit(request.key().id(), false, false, () -> replicator.tell(to.subscribe(child)));
  }

  private void unsubscribe(ActorRef<?> subscriber, Key<?> key) {
    var children = subscribers.get(subscriber);
    if (children != null && children.containsKey(key)) {
      context.stop(children.remove(key));
    }
  }

  private Behavior<Command> onTerminated(Terminated stopped) {
    var children = subscribers.remove(stopped.getRef());
    if (children != null) {
      children.values().forEach(context::stop);
    }
    return Behaviors.same();
  }
}
