package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import dev.converge.edge.client.core.Area;
import dev.converge.edge.client.core.DeviceState;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Input;
import dev.converge.edge.client.core.Known;
import dev.converge.edge.client.core.News;
import dev.converge.edge.client.core.Phase;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.core.Self;
import dev.converge.edge.client.core.Status;
import dev.converge.edge.client.shell.HttpTransport;
import dev.converge.edge.client.shell.Transport;
import dev.converge.edge.client.store.Damage;
import dev.converge.edge.client.store.DeviceStore;
import dev.converge.edge.client.store.MemoryStore;
import dev.converge.edge.client.store.SqliteStore;
import dev.converge.edge.client.view.EngineView;
import dev.converge.edge.protocol.WriteName;
import dev.converge.node.entity.HostedType;
import dev.converge.pekko.SessionToken;
import java.io.File;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Entities on a device. Writes are stored there and shown at once; they reach the cluster over
 * whichever node answers, each counting once, and what others write comes back. Thread-safe.
 *
 * <pre>{@code
 * try (EdgeClient phone =
 *     EdgeClient.open(EdgeConfig.in(folder).documents("note").gateway("http://node-1:8551"))) {
 *   EdgeDocument note = phone.document("note", "north/n1");
 *   note.patch(Map.of("title", "written in the tunnel")); // on the disk when this returns
 *   note.view();
 *   phone.sync().join();
 * }
 * }</pre>
 */
public final class EdgeClient implements AutoCloseable {
  private static final int NAME_BITS = 48;
  private static final int NAME_BASE = 36;

  private final Map<String, EngineView<?, ?, ?>> types = new TreeMap<>();
  private final Map<Long, CompletableFuture<QueuedWrite>> verdicts = new ConcurrentHashMap<>();
  private final Map<Long, CompletableFuture<News.Answered>> answers = new ConcurrentHashMap<>();
  private final List<CompletableFuture<News.Synced>> syncs = new CopyOnWriteArrayList<>();
  private final List<Consumer<News>> listeners = new CopyOnWriteArrayList<>();
  private final Map<String, ConflictRule> rules = new ConcurrentHashMap<>();
  private final AtomicLong asks = new AtomicLong();
  private final Loop loop;
  private final Shown shown;
  private final Map<String, ReadLevel> levels;
  private final Map<String, WritePolicy> policies;
  private final @Nullable Damage damage;

  EdgeClient(EdgeConfig config, DeviceStore store, Transport transport, @Nullable Damage damage) {
    this.damage = damage;
    this.levels = config.levels();
    this.policies = config.writes();
    Map<String, Integer> schemas = new HashMap<>();
    for (HostedType<?, ?, ?> type : config.types()) {
      EngineView<?, ?, ?> view = new EngineView<>(type);
      types.put(type.type().name(), view);
      schemas.put(type.type().name(), view.schema());
    }
    Function<String, Self> self =
        device -> new Self(device, name(), config.client(), schemas, new TreeSet<>(types.keySet()));
    this.loop = new Loop(config.settings(), self, store, transport, this::hear);
    this.shown = new Shown(loop);
  }

  /**
   * Opens the device's data and begins to sync in the background.
   *
   * @throws dev.converge.edge.client.store.StoreException if the data cannot be read, or another
   *     process uses it
   */
  public static EdgeClient open(EdgeConfig config) {
    return open(
        config,
        new HttpTransport(
            config.gateways(),
            config.credential(),
            config.authorities(),
            config.settings().answer()));
  }

  /** As {@link #open(EdgeConfig)}, over a transport of one's own. */
  public static EdgeClient open(EdgeConfig config, Transport transport) {
    String device = WriteName.checkDevice(config.device() == null ? name() : config.device());
    DeviceStore store;
    if (config.folder() == null) {
      store = new MemoryStore(device);
    } else {
      File folder = config.folder();
      if (!folder.isDirectory() && !folder.mkdirs()) {
        throw new IllegalArgumentException("cannot make the folder " + folder);
      }
      store = SqliteStore.open(new File(folder, "edge.db"), device, config.survivesPowerLoss());
    }
    Damage damage = store instanceof SqliteStore sqlite ? sqlite.damage() : null;
    EdgeClient client = new EdgeClient(config, store, transport, damage);
    client.loop.take(new Input.Wake(true));
    return client;
  }

  /** 48 bits by chance: two are the same once in a lifetime of a fleet. */
  private static String name() {
    return new BigInteger(NAME_BITS, new SecureRandom()).toString(NAME_BASE);
  }

  /** The name of this device. */
  public String device() {
    return loop.state().self().device();
  }

  /** An entity; from now on the device wants to have it. */
  public EdgeEntity entity(String type, String id) {
    return new EdgeEntity(this, wanted(type, id));
  }

  /** A document; from now on the device wants to have it. */
  public EdgeDocument document(String type, String id) {
    return new EdgeDocument(this, wanted(type, id));
  }

  private EntityName wanted(String type, String id) {
    type(type);
    EntityName name = new EntityName(type, id);
    if (loop.state().entities().get(name) == null) {
      loop.take(new Input.Want(Set.of(name)));
    }
    return name;
  }

  /** The device does not need an entity any more. Its pending writes still reach the cluster. */
  public void leave(String type, String id) {
    loop.take(new Input.Leave(Set.of(new EntityName(type, id))));
  }

  /**
   * From now on the device has all entities of a type whose ids begin with {@code prefix}, also
   * those that others will create. Lasts over restarts.
   *
   * @param prefix the empty text for all of the type
   */
  public void want(String type, String prefix) {
    type(type);
    loop.take(new Input.WantAll(new Area(type, prefix)));
  }

  /**
   * The opposite of {@link #want}: the device forgets these entities, also those that were opened
   * one by one. Pending writes still reach the cluster.
   */
  public void leaveAll(String type, String prefix) {
    loop.take(new Input.LeaveAll(new Area(type, prefix)));
  }

  /** All entities that the device has, or wants to have, in order. */
  public SortedSet<EntityName> entities() {
    SortedSet<EntityName> names = new TreeSet<>();
    loop.state().entities().forEach((name, known) -> names.add(name));
    return names;
  }

  /** Those of {@link #entities()} whose ids begin with {@code prefix}. */
  public SortedSet<EntityName> entities(String type, String prefix) {
    SortedSet<EntityName> names = entities();
    names.removeIf(name -> !new Area(type, prefix).has(name));
    return names;
  }

  /**
   * Selects among the entities that are here, also offline. Reads each within the query's prefix.
   */
  public List<Query.Row> query(Query query) {
    type(query.area().type());
    DeviceState state = loop.state();
    List<EntityName> names = new ArrayList<>();
    state
        .entities()
        .forEach(
            (name, known) -> {
              if (query.area().has(name) && state.exists(name)) {
                names.add(name);
              }
            });
    return query.run(names, this::view);
  }

  /**
   * Calls with the rows of a query, now and after changes within its prefix, on a thread of the
   * client's, until the result is run.
   */
  public Runnable watchQuery(Query query, Consumer<List<Query.Row>> watcher) {
    type(query.area().type());
    AtomicBoolean isDue = new AtomicBoolean(true);
    Runnable refresh =
        () -> {
          isDue.set(false);
          watcher.accept(query(query));
        };
    // One run for all the changes of a message.
    Runnable stop =
        listen(
            news -> {
              if (news instanceof News.Changed changed
                  && query.area().has(changed.entity())
                  && !isDue.getAndSet(true)) {
                loop.afterNews(refresh);
              }
            });
    loop.afterNews(refresh);
    return stop;
  }

  /**
   * What was wrong with the device's data when this was opened: then a new database has what could
   * be read of the writes, and states come again by themselves.
   */
  public Optional<Damage> damage() {
    return Optional.ofNullable(damage);
  }

  private EngineView<?, ?, ?> type(String name) {
    EngineView<?, ?, ?> view = types.get(name);
    if (view == null) {
      throw new IllegalArgumentException(
          "this device does not know the entity type '" + name + "'; it knows " + types.keySet());
    }
    return view;
  }

  WritePolicy policy(EntityName name) {
    return policies.getOrDefault(name.type(), WritePolicy.DEFAULT);
  }

  Written write(EntityName name, JsonNode command) {
    EngineView<?, ?, ?> type = type(name.type());
    CompletableFuture<QueuedWrite> verdict = new CompletableFuture<>();
    synchronized (loop) {
      shown.add(name, type, command);
      Queued made = loop.write(name, type.schema(), command);
      verdicts.put(made.seq(), verdict);
      return new Written(made.seq(), view(name), verdict);
    }
  }

  View view(EntityName name) {
    synchronized (loop) {
      Shown.One one = shown.of(name, type(name.type()));
      List<String> problems = new ArrayList<>(one.problems);
      String erased = one.confirmed == null ? null : one.confirmed.erased();
      if (erased != null) {
        problems.add("erased: " + erased);
      }
      return new View(
          erased == null ? one.stack.value() : NullNode.instance,
          one.writes.size(),
          one.confirmed != null,
          one.writes.isEmpty() && loop.state().isFinal(name),
          age(loop.state()),
          problems);
    }
  }

  private @Nullable Duration age(DeviceState state) {
    long age = Math.max(0, loop.now().wall() - state.lastSync());
    return state.lastSync() == 0 ? null : Duration.ofMillis(age);
  }

  String token(EntityName name) {
    Known known = loop.state().entities().get(name);
    return (known == null ? SessionToken.EMPTY : known.seen()).text();
  }

  CompletableFuture<View> read(EntityName name) {
    return read(name, levels.getOrDefault(name.type(), ReadLevel.session()));
  }

  CompletableFuture<View> read(EntityName name, ReadLevel level) {
    View here = view(name);
    String after = level.after();
    boolean isEnough =
        switch (level.kind()) {
          case STRONG -> false;
          case CAUSAL ->
              after == null || SessionToken.parse(token(name)).covers(SessionToken.parse(after));
          case SESSION -> true;
          case EVENTUAL ->
              here.age() != null
                  && level.maxStaleness() != null
                  && here.age().compareTo(level.maxStaleness()) <= 0;
        };
    if (isEnough) {
      return CompletableFuture.completedFuture(here);
    }
    long ask = asks.incrementAndGet();
    CompletableFuture<News.Answered> answer = new CompletableFuture<>();
    answers.put(ask, answer);
    loop.take(new Input.Ask(ask, name, level.kind() == ReadLevel.Kind.STRONG, after));
    return answer.thenApply(
        answered -> {
          if (answered.state() == null && level.kind() != ReadLevel.Kind.EVENTUAL) {
            throw new OfflineException(
                "no gateway can say what " + name + " is: " + answered.problem());
          }
          return view(name);
        });
  }

  Runnable watch(EntityName name, Consumer<View> watcher) {
    Consumer<News> listener =
        news -> {
          if (news instanceof News.Changed changed && changed.entity().equals(name)) {
            watcher.accept(view(name));
          }
        };
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  /** Calls with all that happens, on a thread of the client's, until the result is run. */
  public Runnable listen(Consumer<News> listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  private void hear(News news) {
    if (news instanceof News.Moved moved && moved.write().status() != Status.PENDING) {
      Queued write = moved.write();
      boolean isEarly =
          write.status() == Status.SENDING
              || (write.status() == Status.APPLIED && policy(write.entity()).awaitsMajority());
      CompletableFuture<QueuedWrite> verdict = isEarly ? null : verdicts.remove(write.seq());
      if (verdict != null) {
        verdict.complete(QueuedWrite.of(write, loop.command(write.seq())));
      }
    } else if (news instanceof News.Conflict conflict) {
      resolve(conflict.write());
    } else if (news instanceof News.Answered answered) {
      CompletableFuture<News.Answered> answer = answers.remove(answered.ask());
      if (answer != null) {
        answer.complete(answered);
      }
    } else if (news instanceof News.Synced synced) {
      syncs.forEach(waiting -> waiting.complete(synced));
      syncs.removeIf(CompletableFuture::isDone);
    }
    listeners.forEach(listener -> listener.accept(news));
  }

  /**
   * Syncs now. Where a sync is under way, this is told of that one. The result says what came of
   * it, or why it did not get through; it does not fail for that.
   *
   * @throws IllegalStateException if the device is paused, stopped or closed
   */
  public CompletableFuture<News.Synced> sync() {
    CompletableFuture<News.Synced> done = new CompletableFuture<>();
    synchronized (loop) {
      Phase phase = loop.state().phase();
      if (phase == Phase.PAUSED || phase == Phase.STOPPED) {
        throw new IllegalStateException("the device is " + phase + ": resume it first");
      }
      // SUBTLE: news of a sync that has ended may not be out yet; this is not about it.
      loop.afterNews(() -> syncs.add(done));
      loop.take(new Input.Wake(true));
    }
    return done;
  }

  /** Has a rule decide conflicts of the device's writes to entities of a type. */
  public void decide(String type, ConflictRule rule) {
    type(type);
    rules.put(type, rule);
  }

  private void resolve(Queued write) {
    ConflictRule rule = rules.get(write.entity().type());
    boolean isDecided = false;
    try {
      JsonNode choice =
          rule == null
              ? null
              : rule.decide(QueuedWrite.of(write, loop.command(write.seq())), view(write.entity()));
      if (choice != null) {
        queue().decide(write.seq(), choice);
        isDecided = true;
      }
    } finally {
      loop.take(new Input.Resolved(write.seq(), isDecided));
    }
  }

  /** The device's writes, those with problems too. */
  public EdgeQueue queue() {
    return new EdgeQueue(this, loop);
  }

  /** No sync until {@link #resume}. */
  public void pause() {
    loop.take(new Input.Pause());
  }

  /** Syncs again, also after it was stopped. */
  public void resume() {
    loop.take(new Input.Resume());
  }

  /** The platform says that there is a network now, or none. */
  public void networkChanged(boolean isThere) {
    loop.take(
        isThere
            ? new Input.Wake(true)
            : new Input.Lost(loop.state().link(), "there is no network", 0));
  }

  /** Ends the sync. What is pending stays on the disk. */
  @Override
  public void close() {
    loop.close();
  }
}
