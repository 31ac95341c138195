package dev.converge.pekko.javadsl;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.ActorClasses;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.javadsl.internal.EntitiesExtension;
import dev.converge.replica.entity.ActorLink;
import dev.converge.replica.entity.ActorLink.Request;
import dev.converge.replica.threads.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.DeadLetter;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/**
 * The part of an actor that outlasts its restarts: its link and its waiting commands. The actor
 * takes every message out of its mailbox while it waits for its entity, so a restart would
 * otherwise lose them. The node's calls are thread-safe, and the rest is confined to the actor.
 */
final class ActorSession implements ActorLink.Actor {
  /** The sessions of actors that have restarted, which runs their whole setup again. */
  private static final Map<ActorRef<?>, ActorSession> KEPT = new ConcurrentHashMap<>();

  final ActorSystem<?> system;
  final ActorType type;
  final PersistenceId id;

  /** Whether the node has started the actor, which then ends with its link. */
  final boolean isManaged;

  final ActorInbox inbox;

  /** The requests, and the signals that must keep their place among them. */
  private final Deque<Object> waiting = new ConcurrentLinkedDeque<>();

  private final Deque<Request> stash = new LinkedBlockingDeque<>();
  private int unstashing;

  /** Whether another writer may have ended the state in which commands were stashed. */
  private volatile boolean isStashOutdated;

  /** Keeps a stream of replicated events from starving the commands that are not stashed. */
  private boolean hasJustUnstashed;

  final AtomicBoolean hasChanged = new AtomicBoolean();
  volatile boolean followsEvents;

  /** Whether Cluster Sharding has asked the actor to stop. */
  boolean isPassivating;

  /** The grace period of an actor that the node has dismissed. */
  private volatile @Nullable Duration dismissal;

  /** Null for a spawned actor. */
  volatile @Nullable TrackedTimers timers;

  volatile boolean isRunningCommand;

  /** The number of additions after which {@link #waiting} is searched for expired commands. */
  private int untilPruning;

  /** The events that have been signalled, or that preceded the actor; null before its recovery. */
  @Nullable VersionVector seen;

  private volatile @Nullable ActorRef<Object> self;
  private volatile @Nullable ActorLink link;

  ActorSession(ActorSystem<?> system, ActorType type, String id, @Nullable ActorLink link) {
    this.system = system;
    this.type = type;
    this.id = PersistenceId.of(type.name, id);
    this.link = link;
    this.isManaged = link != null;
    this.inbox = new ActorInbox(Scheduler.on(system.executionContext()));
  }

  /** Returns the session of a spawned actor that starts or restarts. */
  static ActorSession of(ActorContext<Object> context, EntityType<?, ?, ?> type, String id) {
    ActorType actors = ActorType.of(type);
    ActorSession kept = KEPT.get(context.getSelf());
    if (kept != null && kept.type == actors && kept.id.entityId().equals(id)) {
      return kept;
    } else if (kept != null) {
      kept.close();
    }
    ActorSession session = new ActorSession(context.getSystem(), actors, id, null);
    session.link = TestJournal.open(context, type, id, session);
    return session;
  }

  void started(ActorRef<Object> actor) {
    self = actor;
    inbox.open(actor);
  }

  /** Keeps the session for the next start. An actor that is stopped before that gets no signal. */
  void keep(ActorRef<Object> actor) {
    inbox.restarting();
    if (KEPT.put(actor, this) == null) {
      system.systemActorOf(
          Behaviors.setup(watcher -> {
            watcher.watch(actor);
            return Behaviors.receive(Object.class)
                .onSignal(
                    Terminated.class,
                    _ -> {
                      Objects.requireNonNull(KEPT.remove(actor)).close();
                      return Behaviors.stopped();
                    })
                .build();
          }),
          ActorType.actorName("restart"),
          Props.empty());
    }
  }

  @Nullable ActorLink link() {
    return link;
  }

  /** Connects to the entity on a running node. */
  synchronized void attach(Entities entities) {
    if (!(entityIn(entities) instanceof ActorLink.Source source)) {
      throw new IllegalStateException(
          "its entity may be on another worker of the region; use entityRefFor, which starts the actor at the entity's host");
    }
    link = source.attach(this);
    changed(true);
  }

  private EntityRef<?, ?, ?> entityIn(Entities entities) {
    EntityType<?, ?, ?> hosted = entities.hostedTypes().get(type.name);
    if (hosted == null || ActorClasses.of(hosted) != type) {
      throw new IllegalArgumentException(
          "entity type '%s' is not hosted on this node; pass this EntityType instance to serve or host"
              .formatted(type.name));
    }
    return entities.get(hosted, id.entityId());
  }

  @Override
  public void offer(Request request) {
    inbox.add(request);
  }

  @Override
  public void inherit(List<Request> requests) {
    // A running actor must not take one of them before the first is in place.
    synchronized (waiting) {
      for (int i = requests.size() - 1; i >= 0; i--) {
        waiting.addFirst(requests.get(i));
      }
    }
    inbox.wake();
  }

  @Override
  public boolean isWorking() {
    TrackedTimers tracked = timers;
    // The timers come first, because the actor takes a timer's message before it refreshes them.
    return (tracked != null && tracked.hasSingle())
        || isRunningCommand
        || !waiting.isEmpty()
        || stash.stream().anyMatch(it -> !it.response.isDone());
  }

  @Override
  public int stashed() {
    return stash.size();
  }

  @Override
  public void changed(boolean isForeign) {
    if (isForeign) {
      isStashOutdated = true;
    }
    if ((followsEvents && !hasChanged.getAndSet(true)) || (isForeign && !stash.isEmpty())) {
      inbox.wake();
    }
  }

  @Override
  public void dismiss(Duration grace) {
    dismissal = grace;
    inbox.wake();
  }

  /** Returns the grace period if the actor must hand over now. It cannot pass on signals. */
  @Nullable Duration dismissal() {
    Duration grace = dismissal;
    return grace == null || waiting.stream().anyMatch(Terminated.class::isInstance) ? null : grace;
  }

  @Override
  public synchronized void disconnected(ActorLink ended) {
    if (link == ended) {
      link = null;
    }
    inbox.wake();
  }

  /** Returns the request for a message in the mailbox, whose sender awaits no response. */
  Request requestFor(Object message) {
    return requestFor(system, id, message);
  }

  static Request requestFor(ActorSystem<?> system, PersistenceId id, Object message) {
    Request request = new Request(message, true);
    request.response.whenComplete((_, error) -> {
      if (error != null) {
        FailureReports.report(system, new CommandFailed(id, message, request.failure(error)));
      }
    });
    return request;
  }

  void add(Object work) {
    // Commands that have timed out no longer count towards the node's limit.
    if (--untilPruning < 0) {
      waiting.removeIf(it -> it instanceof Request request && request.response.isDone());
      untilPruning = 16 + waiting.size();
    }
    waiting.add(work);
  }

  /** Returns work that has not begun to the front. */
  void putBack(Object work) {
    if (unstashing > 0 && work instanceof Request request) {
      stash.addFirst(request);
      unstashing++;
    } else {
      waiting.addFirst(work);
    }
  }

  boolean hasWork() {
    return unstashing > 0 || !waiting.isEmpty();
  }

  Object take() {
    hasJustUnstashed = unstashing > 0;
    if (unstashing == 0) {
      synchronized (waiting) {
        return waiting.remove();
      }
    }
    unstashing--;
    return stash.remove();
  }

  void stash(Request request, int capacity) {
    if (stash.size() >= capacity) {
      stash.removeIf(it -> it.response.isDone());
      unstashing = Math.min(unstashing, stash.size());
    }
    if (stash.size() >= capacity) {
      fail(
          request,
          unavailable(
              "has a full stash of "
                  + capacity
                  + " commands; retry later, or override stashCapacity()"));
    } else if (request.options != null && isInRegion()) {
      fail(
          request,
          new CommandRefusedException(
              "the actor of "
                  + id.id()
                  + " cannot stash a command in a region, where its worker's later commands wait for it; reject it instead"));
    } else {
      stash.add(request);
    }
  }

  private boolean isInRegion() {
    return EntitiesExtension.get(system)
        .entities()
        .thenApply(it -> !(entityIn(it) instanceof ActorLink.Source))
        .exceptionally(_ -> false)
        .toCompletableFuture()
        .getNow(false);
  }

  void unstashAll() {
    unstashing = stash.size();
  }

  void unstashIfOutdated() {
    if (isStashOutdated && unstashing == 0 && (!hasJustUnstashed || waiting.isEmpty())) {
      isStashOutdated = false;
      unstashAll();
    }
  }

  void clearStash() {
    stash.forEach(it ->
        fail(it, unavailable("stopped or restarted while the command was stashed; send it again")));
    stash.clear();
    unstashing = 0;
  }

  /** Fails the commands of the node's callers, and those in the mailbox beyond a number. */
  void shed(int kept, Throwable why) {
    int count = 0;
    for (Iterator<Object> each = waiting.iterator(); each.hasNext(); ) {
      if (each.next() instanceof Request request && (!request.isFromMailbox || ++count > kept)) {
        each.remove();
        fail(request, why);
      }
    }
  }

  EntityUnavailableException unavailable(String what) {
    return new EntityUnavailableException("the actor of " + id.id() + " " + what, null);
  }

  void fail(Request request, Throwable why) {
    request.response.completeExceptionally(why);
  }

  /** Ends the session, and gives all commands to the successor, which stashes them by itself. */
  void handOver(ActorLink ended) {
    List<Request> unfinished = new ArrayList<>(stash);
    waiting.forEach(work -> unfinished.add((Request) work));
    stash.clear();
    waiting.clear();
    inbox.close();
    link = null;
    ended.detach(unfinished);
  }

  /**
   * Ends the session. Commands from the mailbox become dead letters, as if they were still in it.
   */
  void close() {
    clearStash();
    ActorLink ended = link;
    link = null;
    inbox.close();
    Set<Request> passedOn = ended == null ? Set.of() : ended.detach(List.of());
    var nobody = system.classicSystem().deadLetters();
    for (Object work = waiting.poll(); work != null; work = waiting.poll()) {
      if (work instanceof Request request && request.isFromMailbox && !passedOn.contains(request)) {
        nobody.tell(new DeadLetter(request.command, nobody, Adapter.toClassic(self)), nobody);
      }
    }
  }
}
