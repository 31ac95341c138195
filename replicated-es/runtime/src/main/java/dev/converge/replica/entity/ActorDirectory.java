package dev.converge.replica.entity;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.entity.internal.ActorClasses;
import dev.converge.entity.internal.StorableTypes;
import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.entity.ActorLink.Request;
import dev.converge.replica.entity.command.Restoration;
import dev.converge.replica.entity.command.WaitingLimit;
import dev.converge.replica.entity.memory.EntityKind;
import dev.converge.replica.memory.MemoryBudget.Share;
import dev.converge.replica.partition.PartitionId;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * The Pekko actors of a partition's entities. It passes commands from entity references, HTTP and
 * devices to the actor that the application has spawned, or else to one that it starts and stops
 * itself. An actor of its own never runs beside another: the successor starts once it has handed
 * over its commands. Thread-safe.
 */
final class ActorDirectory {
  /** The estimated heap of an idle actor. */
  private static final int ACTOR_BYTES = 4 << 10;

  private final EntityRuntime runtime;
  private final ActorSystem<?> system;
  private final Map<String, ActorLink.Spawner> spawners = new HashMap<>();
  private final long maxManaged;

  /**
   * The actors of each entity, oldest first. The lists are immutable, and replaced under the lock.
   */
  private final Map<String, List<Link>> links = new ConcurrentHashMap<>();

  /** The actors that this class has started, least recently used first. Guarded by this. */
  private final Set<Link> managed = new LinkedHashSet<>();

  ActorDirectory(EntityRuntime runtime, ActorSystem<?> system, PartitionId partition) {
    this.runtime = runtime;
    this.system = system;
    long room = runtime.budget().bytes(Share.ENTITIES) / ACTOR_BYTES;
    this.maxManaged = Math.max(1, Math.min(runtime.settings().maxLive(), room) / partition.count());
    for (EntityType<?, ?, ?> type : runtime.types().values()) {
      ActorLink.Spawner.serializeWith(type, system, false);
      StorableTypes.check(type)
          .forEach(it -> EntityKind.warn(type, runtime.handlerChecks(type.name()), it));
      if (ActorClasses.of(type) instanceof ActorLink.Spawner spawner) {
        spawners.put(type.name(), spawner);
      }
    }
  }

  /** Returns whether actors handle an entity's commands. */
  boolean handles(String key) {
    return !spawners.isEmpty() && spawners.containsKey(Keys.typeOf(key));
  }

  /** Takes over work that is a command for an actor; returns whether it did. */
  boolean intercepts(String key, EntityMsg.Work work) {
    if (work instanceof EntityMsg.Run run
        && handles(key)
        && !(run.command() instanceof Restoration)) {
      deliver(key, new Request(run));
      return true;
    }
    return false;
  }

  /** Sends a message, which has no timeout because the actor may stash it. */
  CompletionStage<?> tell(String key, Object command) {
    Request request = new Request(command, false);
    deliver(key, request);
    return request.response.exceptionallyCompose(
        error -> CompletableFuture.failedFuture(request.failure(error)));
  }

  private Consumer<Request> forwarderTo(String key) {
    return request -> deliver(key, request);
  }

  private void deliver(String key, Request request) {
    String refusal = runtime.parts().replicas().refusesWrites();
    try {
      if (refusal != null && !request.isFromMailbox) {
        throw new EntityUnavailableException(refusal, null);
      }
      enqueue(key, request);
    } catch (RuntimeException e) {
      request.response.completeExceptionally(e);
    }
  }

  private synchronized void enqueue(String key, Request request) {
    Link link = recipient(key);
    if (!request.isFromMailbox
        && link.open.size() - link.actor.stashed() >= runtime.directory().maxWaiting) {
      throw WaitingLimit.exceeded(key);
    }
    assign(link, request);
    link.actor.offer(request);
  }

  private void assign(Link link, Request request) {
    link.open.add(request);
    request.response.whenComplete((_, _) -> completed(link, request));
  }

  private synchronized void completed(Link link, Request request) {
    link.open.remove(request);
    used(link);
  }

  private synchronized void used(Link link) {
    if (managed.remove(link)) {
      link.usedAt = runtime.nanoTime();
      managed.add(link);
    }
  }

  private Link recipient(String key) {
    List<Link> all = linksOf(key);
    for (Link link : all) {
      // Of several spawned actors, a newer one must not overtake the requests of an older one.
      if (!link.isDismissed && (!link.open.isEmpty() || link == all.getLast())) {
        return link;
      }
    }
    if (managed.size() >= maxManaged) {
      managed.stream()
          .filter(Link::isAtRest)
          .findFirst()
          .ifPresent(it -> dismiss(it, Duration.ZERO));
    }
    ActorLink.Spawner spawner = Objects.requireNonNull(spawners.get(Keys.typeOf(key)));
    Link link = add(key, created -> spawner.spawn(system, Keys.idOf(key), created));
    managed.add(link);
    return link;
  }

  synchronized ActorLink attach(String key, ActorLink.Actor actor) {
    for (Link link : linksOf(key)) {
      if (managed.contains(link)) {
        dismiss(link, runtime.settings().idleTime());
      }
    }
    return add(key, _ -> actor);
  }

  private Link add(String key, Function<ActorLink, ActorLink.Actor> actor) {
    if (runtime.directory().isStopping) {
      throw stopping(key);
    }
    Link link = new Link(key, actor);
    links.put(key, Stream.concat(linksOf(key).stream(), Stream.of(link)).toList());
    return link;
  }

  private static EntityUnavailableException stopping(String key) {
    return new EntityUnavailableException(
        "the node is closing " + Keys.shown(key) + "; retry, or use another node", null);
  }

  private List<Link> linksOf(String key) {
    return links.getOrDefault(key, List.of());
  }

  private void remove(Link link) {
    managed.remove(link);
    List<Link> rest = linksOf(link.key).stream().filter(it -> it != link).toList();
    links.compute(link.key, (_, _) -> rest.isEmpty() ? null : rest);
  }

  private void dismiss(Link link, Duration grace) {
    managed.remove(link);
    link.isDismissed = true;
    link.actor.dismiss(grace);
  }

  /** Gives the requests of a link to the next actor, which has only later ones. */
  private void passOn(Link link, List<Request> requests) {
    List<Link> all = linksOf(link.key);
    int next = all.indexOf(link) + 1;
    remove(link);
    if (!requests.isEmpty()) {
      Link heir = next < all.size() ? all.get(next) : recipient(link.key);
      // The heir passes its open requests on in this order if it stops too.
      List<Request> later = List.copyOf(heir.open);
      heir.open.clear();
      requests.forEach(request -> assign(heir, request));
      heir.open.addAll(later);
      heir.actor.inherit(requests);
    }
    for (Link other : linksOf(link.key)) {
      if (other.hasPredecessor) {
        other.hasPredecessor = false;
        other.actor.inherit(List.of());
      }
      if (other.isDismissed) {
        break;
      }
    }
  }

  synchronized void stopIdle() {
    long before = runtime.nanoTime() - runtime.settings().idleTime().toNanos();
    List<Link> idle =
        managed.stream().takeWhile(it -> it.usedAt - before < 0).filter(Link::isAtRest).toList();
    idle.forEach(it -> dismiss(it, Duration.ZERO));
  }

  /** Signals a row that the entity's next read includes. */
  void changed(String key, boolean isReplicated) {
    List<Link> all = linksOf(key);
    boolean isShared = all.size() > 1 && all.stream().noneMatch(it -> it.isDismissed);
    all.forEach(link -> link.actor.changed(isReplicated || isShared));
  }

  void allChanged() {
    links.keySet().forEach(key -> changed(key, true));
  }

  /** Fails all that is pending, once the entities have stopped. */
  void close() {
    List<Link> all;
    synchronized (this) {
      all = links.values().stream().flatMap(List::stream).toList();
    }
    for (Link link : all) {
      link.actor.disconnected(link);
      link.end(stopping(link.key));
      link.pending.completeExceptionally(stopping(link.key));
    }
  }

  private final class Link implements ActorLink {
    private static final CompletableFuture<?> NOTHING = CompletableFuture.allOf();

    final String key;
    final Actor actor;

    // Guarded by the directory.
    final Set<Request> open = new LinkedHashSet<>();
    long usedAt = runtime.nanoTime();

    /** Whether the actor has begun one of the requests that it was offered. */
    boolean hasServed;

    // Changed under the directory's lock.
    volatile boolean isDismissed;
    volatile boolean hasPredecessor;

    /** What the actor waits for; an aborted entity would leave it incomplete. */
    volatile CompletableFuture<?> pending = NOTHING;

    Link(String key, Function<ActorLink, Actor> actor) {
      this.key = key;
      this.hasPredecessor = linksOf(key).stream().anyMatch(it -> it.isDismissed);
      this.actor = actor.apply(this);
    }

    boolean isAtRest() {
      return open.isEmpty() && !actor.isWorking();
    }

    @Override
    public boolean hasPredecessor() {
      return hasPredecessor;
    }

    @Override
    public CompletableFuture<EntityAnswer<Object>> run(Request request, Borrower borrower) {
      synchronized (ActorDirectory.this) {
        hasServed |= open.contains(request);
      }
      if (request.isFromMailbox && request.isActivity()) {
        request.response.thenRun(() -> used(this));
      }
      if (!runtime.sequencer().handles(key)) {
        Loan loan = new Loan(runtime, key, request, borrower, null);
        await(loan.response);
        loan.start();
        return loan.response;
      }
      CompletableFuture<EntityAnswer<Object>> result = new CompletableFuture<>();
      await(result);
      QueuedCommand.Execution execution =
          attempt -> {
            Loan loan = new Loan(runtime, key, request, borrower, attempt);
            loan.start();
            return loan.response;
          };
      runtime.sequencer().submit(key, new QueuedCommand(request.response, result, execution));
      return result;
    }

    @Override
    public CompletionStage<Update> read(@Nullable VersionVector after) {
      CompletableFuture<Update> update = new CompletableFuture<>();
      // An actor that is still being added would miss the signal of a later row.
      synchronized (ActorDirectory.this) {
        await(update);
      }
      NewEvents.read(runtime, key, after)
          .whenComplete((read, error) -> {
            if (error == null) {
              update.complete(read);
            } else {
              update.completeExceptionally(error);
            }
          });
      return update;
    }

    private void await(CompletableFuture<?> result) {
      synchronized (this) {
        pending = result;
      }
      result.whenComplete((_, _) -> forget(result));
    }

    /** Releases the state in a result. */
    private synchronized void forget(CompletableFuture<?> result) {
      if (pending == result) {
        pending = NOTHING;
      }
    }

    @Override
    public long nowMillis() {
      return runtime.clock().presentMillis();
    }

    @Override
    public String replica() {
      return runtime.self().name();
    }

    @Override
    public Set<String> replicas() {
      ReplicaSet set = runtime.parts().replicas().set();
      return set == null
          ? Set.of(replica())
          : set.members().stream().map(ReplicaId::name).collect(Collectors.toSet());
    }

    @Override
    public boolean isClosing() {
      return runtime.isStopping();
    }

    @Override
    public Set<Request> detach(List<Request> unfinished) {
      Set<Request> requests = new LinkedHashSet<>(unfinished);
      try {
        synchronized (ActorDirectory.this) {
          requests.addAll(open);
          open.clear();
          requests.removeIf(it -> it.response.isDone());
          // Each successor of an actor that cannot start would stop as well.
          if (!hasServed && managed.contains(this)) {
            remove(this);
            throw new EntityUnavailableException(
                "the actor of "
                    + Keys.shown(key)
                    + " stopped before its first command; see the node's log",
                null);
          }
          passOn(this, List.copyOf(requests));
        }
      } catch (RuntimeException e) {
        requests.forEach(request -> request.response.completeExceptionally(e));
      }
      return requests;
    }

    @Override
    public Consumer<Request> forwarder() {
      return forwarderTo(key);
    }

    void end(RuntimeException why) {
      List<Request> failed;
      synchronized (ActorDirectory.this) {
        remove(this);
        failed = List.copyOf(open);
      }
      failed.forEach(request -> request.response.completeExceptionally(why));
    }
  }
}
