package dev.converge.pekko.javadsl;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.ActorClasses;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.entity.ActorLink;
import dev.converge.pekko.entity.ActorLink.Request;
import java.util.Deque;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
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

  /** {@link Queued} commands, and the signals that must keep their place among them. */
  private final Deque<Object> waiting = new ConcurrentLinkedDeque<>();

  private final Deque<Queued> stash = new LinkedBlockingDeque<>();
  private int unstashing;

  /** Whether another replica may have ended the state in which commands were stashed. */
  private volatile boolean isStashOutdated;

  /** Keeps a stream of replicated events from starving the commands that are not stashed. */
  private boolean hasJustUnstashed;

  final AtomicBoolean hasChanged = new AtomicBoolean();
  volatile boolean followsEvents;
  volatile boolean isPassivating;

  /** The timers of an actor that the node has started. */
  @Nullable TrackedTimers timers;

  /** The events that have been signalled, or that preceded the actor; null before its recovery. */
  @Nullable VersionVector seen;

  private volatile @Nullable ActorRef<Object> self;
  private volatile @Nullable ActorLink link;

  /** A command that came through the actor's mailbox, or else from the node. */
  record Queued(Request request, boolean isFromMailbox) {}

  ActorSession(ActorSystem<?> system, ActorType type, String id, @Nullable ActorLink link) {
    this.system = system;
    this.type = type;
    this.id = PersistenceId.of(type.name, id);
    this.link = link;
    this.isManaged = link != null;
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
    session.link = TestJournal.open(context.getSelf(), type, id, session);
    return session;
  }

  void started(ActorRef<Object> actor) {
    self = actor;
  }

  /** Keeps the session for the next start. An actor that is stopped before that gets no signal. */
  void keep(ActorRef<Object> actor) {
    if (KEPT.put(actor, this) == null) {
      system.systemActorOf(
          Behaviors.setup(
              watcher -> {
                watcher.watch(actor);
                return Behaviors.receive(Object.class)
                    .onSignal(
                        Terminated.class,
                        signal -> {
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
    waiting.add(new Queued(request, false));
    wake();
  }

  @Override
  public int stashed() {
    return stash.size();
  }

  @Override
  public void changed(boolean isReplicated) {
    if (isReplicated) {
      isStashOutdated = true;
    }
    if ((followsEvents && !hasChanged.getAndSet(true)) || (isReplicated && !stash.isEmpty())) {
      wake();
    }
  }

  @Override
  public void passivate() {
    isPassivating = true;
    wake();
  }

  @Override
  public synchronized void disconnected(ActorLink ended) {
    if (link == ended) {
      link = null;
    }
    wake();
  }

  void wake() {
    ActorRef<Object> actor = self;
    if (actor != null) {
      actor.tell(BehaviorActor.Task.WAKE);
    }
  }

  void add(Object work) {
    waiting.add(work);
  }

  /** Returns work that has not begun to the front. */
  void putBack(Object work) {
    if (unstashing > 0 && work instanceof Queued queued) {
      stash.addFirst(queued);
      unstashing++;
    } else {
      waiting.addFirst(work);
    }
  }

  /** Drops the oldest commands if their callers have timed out, while the actor cannot run them. */
  void dropExpired() {
    while (waiting.peek() instanceof Queued queued && queued.request().response.isDone()) {
      waiting.remove();
    }
  }

  boolean hasWork() {
    return unstashing > 0 || !waiting.isEmpty();
  }

  Object take() {
    hasJustUnstashed = unstashing > 0;
    if (unstashing == 0) {
      return waiting.remove();
    }
    unstashing--;
    return stash.remove();
  }

  void stash(Queued queued, int capacity) {
    if (stash.size() >= capacity) {
      stash.removeIf(it -> it.request().response.isDone());
      unstashing = Math.min(unstashing, stash.size());
    }
    if (stash.size() >= capacity) {
      fail(
          queued,
          unavailable(
              "has a full stash of "
                  + capacity
                  + " commands; retry later, or override stashCapacity()"));
    } else if (queued.request().options != null && isInRegion()) {
      fail(
          queued,
          new CommandRefusedException(
              "the actor of "
                  + id.id()
                  + " cannot stash a command in a region, where its worker's later commands wait for it; reject it instead"));
    } else {
      stash.add(queued);
    }
  }

  private boolean isInRegion() {
    return EntitiesExtension.get(system)
        .entities()
        .thenApply(it -> !(entityIn(it) instanceof ActorLink.Source))
        .exceptionally(noNode -> false)
        .toCompletableFuture()
        .getNow(false);
  }

  void unstashAll() {
    if (unstashing == 0) {
      unstashing = stash.size();
    }
  }

  void unstashIfOutdated() {
    if (isStashOutdated && unstashing == 0 && (!hasJustUnstashed || waiting.isEmpty())) {
      isStashOutdated = false;
      unstashAll();
    }
  }

  void clearStash() {
    stash.forEach(
        it ->
            fail(
                it,
                unavailable("stopped or restarted while the command was stashed; send it again")));
    stash.clear();
    unstashing = 0;
  }

  /** Fails the commands of the node's callers, and those in the mailbox beyond a number. */
  void shed(int kept, Throwable why) {
    int count = 0;
    for (Iterator<Object> each = waiting.iterator(); each.hasNext(); ) {
      if (each.next() instanceof Queued queued && (!queued.isFromMailbox() || ++count > kept)) {
        each.remove();
        fail(queued, why);
      }
    }
  }

  EntityUnavailableException unavailable(String what) {
    return new EntityUnavailableException("the actor of " + id.id() + " " + what, null);
  }

  void fail(Queued queued, Throwable why) {
    if (queued.request().response.completeExceptionally(why) && queued.isFromMailbox()) {
      FailureReports.report(system, new CommandFailed(id, queued.request().command, why));
    }
  }

  /**
   * Ends the session. Commands from the mailbox become dead letters, as if they were still in it.
   */
  void close() {
    clearStash();
    ActorLink ended = link;
    link = null;
    if (ended != null) {
      ended.detach();
    }
    var nobody = system.classicSystem().deadLetters();
    for (Object work = waiting.poll(); work != null; work = waiting.poll()) {
      if (work instanceof Queued queued && queued.isFromMailbox()) {
        nobody.tell(
            new DeadLetter(queued.request().command, nobody, Adapter.toClassic(self)), nobody);
      }
    }
  }
}
