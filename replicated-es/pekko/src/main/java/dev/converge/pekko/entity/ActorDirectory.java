package dev.converge.pekko.entity;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.membership.ReplicaSet;
import dev.converge.pekko.ActorClasses;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.entity.ActorLink.Request;
import dev.converge.pekko.entity.command.Restoration;
import dev.converge.pekko.entity.command.WaitingLimit;
import dev.converge.pekko.memory.MemoryBudget.Share;
import dev.converge.pekko.partition.PartitionId;
import dev.converge.pekko.wire.Keys;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * The Pekko actors of a partition's entities. It passes commands from entity references, HTTP and
 * devices to the actor that the application has spawned, or else to one that it starts and stops
 * itself. Thread-safe.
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
      deliver(key, new Request(run.command(), run.request(), run.response()));
      return true;
    }
    return false;
  }

  /** Sends a message, which has no timeout because the actor may stash it. */
  CompletionStage<?> tell(String key, Object command) {
    Request request = new Request(command);
    deliver(key, request);
    return request.response;
  }

  private void deliver(String key, Request request) {
    String refusal = runtime.parts().replicas().refusesWrites();
    try {
      if (refusal != null) {
        throw new EntityUnavailableException(refusal, null);
      }
      enqueue(key, request);
    } catch (RuntimeException e) {
      request.response.completeExceptionally(e);
    }
  }

  private synchronized void enqueue(String key, Request request) {
    Link link = recipient(key);
    if (link.open.size() - link.actor.stashed() >= runtime.directory().maxWaiting) {
      throw WaitingLimit.exceeded(key);
    }
    link.open.add(request);
    request.response.whenComplete((answer, error) -> completed(link, request));
    link.actor.offer(request);
  }

  private synchronized void completed(Link link, Request request) {
    link.open.remove(request);
    if (managed.remove(link)) {
      link.usedAt = runtime.nanoTime();
      managed.add(link);
      stopIfReplaced(link);
    }
  }

  private Link recipient(String key) {
    List<Link> all = linksOf(key);
    for (Link link : all) {
      // A newer actor must not overtake the requests that an older one has.
      if (!link.open.isEmpty() || link == all.get(all.size() - 1)) {
        return link;
      }
    }
    if (managed.size() >= maxManaged) {
      managed.stream().filter(it -> it.open.isEmpty()).findFirst().ifPresent(this::passivate);
    }
    ActorLink.Spawner spawner = Objects.requireNonNull(spawners.get(Keys.typeOf(key)));
    Link link = add(key, created -> spawner.spawn(system, Keys.idOf(key), created));
    managed.add(link);
    return link;
  }

  synchronized ActorLink attach(String key, ActorLink.Actor actor) {
    Link link = add(key, created -> actor);
    stopIfReplaced(linksOf(key).get(0));
    return link;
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
    links.compute(link.key, (key, old) -> rest.isEmpty() ? null : rest);
  }

  private void stopIfReplaced(Link link) {
    if (link.open.isEmpty() && linksOf(link.key).size() > 1 && managed.contains(link)) {
      passivate(link);
    }
  }

  private void passivate(Link link) {
    remove(link);
    link.actor.passivate();
  }

  synchronized void stopIdle() {
    long before = runtime.nanoTime() - runtime.settings().idleTime().toNanos();
    List<Link> idle =
        managed.stream()
            .takeWhile(it -> it.usedAt - before < 0)
            .filter(it -> it.open.isEmpty())
            .toList();
    idle.forEach(this::passivate);
  }

  /** Signals a row that the entity's next read includes. */
  void changed(String key, boolean isReplicated) {
    linksOf(key).forEach(link -> link.actor.changed(isReplicated));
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

    /** What the actor waits for; an aborted entity would leave it incomplete. */
    volatile CompletableFuture<?> pending = NOTHING;

    Link(String key, Function<ActorLink, Actor> actor) {
      this.key = key;
      this.actor = actor.apply(this);
    }

    @Override
    public CompletableFuture<EntityAnswer<Object>> run(Request request, Borrower borrower) {
      synchronized (ActorDirectory.this) {
        hasServed |= open.contains(request);
      }
      if (!runtime.sequencer().handles(key)) {
        Loan loan = new Loan(runtime, key, request, borrower, null);
        await(loan.response);
        loan.start();
        return loan.response;
      }
      CompletableFuture<EntityAnswer<Object>> result = new CompletableFuture<>();
      await(result);
      runtime
          .sequencer()
          .submit(
              key,
              request.response,
              result,
              attempt -> {
                Loan loan = new Loan(runtime, key, request, borrower, attempt);
                loan.start();
                return loan.response;
              });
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
          .whenComplete(
              (read, error) -> {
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
      result.whenComplete((value, error) -> forget(result));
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
    public void detach() {
      RuntimeException failure = null;
      synchronized (ActorDirectory.this) {
        // Each successor of an actor that cannot start would stop as well.
        boolean hasSuccessor = hasServed || !managed.contains(this);
        remove(this);
        try {
          for (Request request : hasSuccessor ? List.copyOf(open) : List.<Request>of()) {
            enqueue(key, request);
            open.remove(request);
          }
        } catch (RuntimeException e) {
          failure = e;
        }
        if (open.isEmpty()) {
          return;
        }
      }
      end(
          failure != null
              ? failure
              : new EntityUnavailableException(
                  "the actor of "
                      + Keys.shown(key)
                      + " stopped before its first command; see the node's log",
                  null));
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
