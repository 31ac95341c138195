package dev.converge.edge.client;

import dev.converge.edge.client.core.Area;
import dev.converge.edge.client.core.DeviceState;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Input;
import dev.converge.edge.client.core.NetworkQuality;
import dev.converge.edge.client.core.News;
import dev.converge.edge.client.core.Phase;
import dev.converge.edge.client.core.Self;
import dev.converge.edge.client.shell.Transport;
import dev.converge.edge.client.store.Damage;
import dev.converge.edge.client.store.DeviceFolder;
import dev.converge.edge.client.store.DeviceStore;
import dev.converge.edge.client.store.MemoryStore;
import dev.converge.edge.client.store.SqliteStore;
import dev.converge.edge.client.store.StoreException;
import dev.converge.edge.protocol.Capabilities;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.WriteName;
import java.io.File;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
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

  final Loop loop;
  final Reads reads;
  final Writes writes;
  private final DeviceTypes types;
  private final Subscriptions subscriptions;
  private final Queries queries;
  private final Callbacks callbacks = new Callbacks();
  private final Listeners listeners = new Listeners(callbacks);
  private final Syncs syncs = new Syncs(callbacks);
  private final @Nullable File folder;
  private final AtomicLong ids = new AtomicLong();
  private final @Nullable Damage damage;
  private volatile Frame.@Nullable Problem stopped;

  EdgeClient(EdgeConfig config, DeviceStore store, Transport transport, @Nullable Damage damage) {
    this.damage = damage;
    this.folder = config.folder();
    this.types = new DeviceTypes(config);
    Map<String, Integer> schemas = types.schemas();
    Function<String, Self> self =
        device ->
            new Self(
                device,
                name(),
                config.client(),
                schemas,
                new TreeSet<>(schemas.keySet()),
                Set.of(
                    Capabilities.GZIP,
                    Capabilities.HISTORY,
                    Capabilities.PATCH,
                    Capabilities.PROBLEMS));
    this.loop = new Loop(config, types, self, store, transport, this::hear);
    Shown shown = new Shown(loop);
    this.reads = new Reads(loop, shown, types, config.levels(), callbacks);
    this.writes = new Writes(loop, types, shown, reads, callbacks);
    this.subscriptions = new Subscriptions(loop, types);
    this.queries = new Queries(loop, types, reads, listeners);
  }

  /**
   * Opens the device's data and begins to sync in the background.
   *
   * @throws StoreException if the data cannot be read, its key is wrong, it belongs to a device of
   *     another name, or another process uses it
   */
  public static EdgeClient open(EdgeConfig config) {
    return open(config, config.transport());
  }

  /** Works like {@link #open(EdgeConfig)} with a custom transport. */
  public static EdgeClient open(EdgeConfig config, Transport transport) {
    DeviceStore store = openStore(config);
    try {
      Damage damage = store instanceof SqliteStore sqlite ? sqlite.damage() : null;
      EdgeClient client = new EdgeClient(config, store, transport, damage);
      if (config.device() != null && !config.device().equals(client.device())) {
        throw new StoreException(
            (config.folder() + " belongs to the device '" + client.device() + "', not '")
                + (config.device() + "'; use another folder, or open it as that one and sign out"),
            null);
      }
      client.loop.take(new Input.Wake(true));
      return client;
    } catch (RuntimeException e) {
      store.close();
      throw e;
    }
  }

  private static DeviceStore openStore(EdgeConfig config) {
    String device = WriteName.checkDevice(config.device() == null ? name() : config.device());
    File folder = config.folder();
    if (folder == null) {
      return new MemoryStore(device);
    }
    if (!folder.isDirectory() && !folder.mkdirs()) {
      throw new IllegalArgumentException("cannot make the folder " + folder);
    }
    return SqliteStore.open(
        new SqliteStore.Options(
            new File(folder, DeviceFolder.DATABASE),
            config.survivesPowerLoss(),
            config.storageKeys(),
            config.platform()::openDatabase),
        device);
  }

  /**
   * Generates a name from 48 random bits, so a collision happens about once in a fleet's lifetime.
   */
  private static String name() {
    return new BigInteger(NAME_BITS, new SecureRandom()).toString(NAME_BASE);
  }

  /** Returns the cluster's time in milliseconds since 1970, while the device has a session. */
  public OptionalLong clusterTime() {
    return loop.state().clusterTime(loop.now());
  }

  /** Returns the name of this device. */
  public String device() {
    return loop.state().self().device();
  }

  /** Opens an entity, which the device syncs from now on. */
  public EdgeEntity entity(String type, String id) {
    return new EdgeEntity(this, subscriptions.wanted(type, id), types.handling(type));
  }

  /** Opens a document, which the device syncs from now on. */
  public EdgeDocument document(String type, String id) {
    return new EdgeDocument(this, subscriptions.wanted(type, id), types.handling(type));
  }

  /** A text; from now on the device wants to have it. */
  public EdgeText text(String id) {
    return new EdgeText(this, subscriptions.wanted("text", id), types.handling("text"));
  }

  /** A list; from now on the device wants to have it. */
  public EdgeList list(String id) {
    return new EdgeList(this, subscriptions.wanted("list", id), types.handling("list"));
  }

  /**
   * A value of a kind such as {@code orset} or {@code pncounter}; from now on the device wants to
   * have it.
   */
  public EdgeValue value(String kind, String id) {
    return new EdgeValue(this, subscriptions.wanted("value", id), types.handling("value"), kind);
  }

  /**
   * Makes an id for a new entity, also offline. It is final: no other device makes the same, so the
   * cluster keeps it and references to it stay as they are.
   */
  public String newId(String prefix) {
    return prefix + author() + "." + ids.incrementAndGet();
  }

  /** Returns a name that only this run of this device has. */
  String author() {
    Self self = loop.state().self();
    return self.device() + "." + self.run();
  }

  /** Stops syncing an entity and deletes its state. Its pending writes still reach the cluster. */
  public void leave(String type, String id) {
    loop.subscribe(new Input.Leave(Set.of(new EntityName(type, id))));
  }

  /**
   * Syncs all entities of a type whose ids begin with {@code prefix}, including those that others
   * create later. Lasts over restarts.
   *
   * @param prefix the empty text for all of the type
   */
  public void want(String type, String prefix) {
    want(type, prefix, Map.of());
  }

  /**
   * As {@link #want(String, String)}, but only while their states meet conditions. An entity that
   * stops meeting them leaves the device, unless it was opened.
   *
   * @param where for paths such as {@code fields.state}, a value or a list of the values allowed
   */
  public void want(String type, String prefix, Map<String, ?> where) {
    subscriptions.want(type, prefix, where);
  }

  /**
   * Reverses {@link #want}: the device forgets these entities, also those that were opened one by
   * one. Pending writes still reach the cluster.
   */
  public void leaveAll(String type, String prefix) {
    subscriptions.leaveAll(type, prefix);
  }

  /** Returns all entities that the device has, or wants to have, in order. */
  public SortedSet<EntityName> entities() {
    SortedSet<EntityName> names = new TreeSet<>();
    loop.state().entities().forEach((name, known) -> names.add(name));
    return names;
  }

  /** Returns those of {@link #entities()} whose ids begin with {@code prefix}. */
  public SortedSet<EntityName> entities(String type, String prefix) {
    SortedSet<EntityName> names = entities();
    names.removeIf(name -> !new Area(type, prefix).has(name));
    return names;
  }

  /**
   * Selects among the entities that are here, also offline. Reads each within the query's prefix.
   */
  public List<Query.Row> query(Query query) {
    return queries.query(query);
  }

  /**
   * Calls with the rows of a query, now and after changes within its prefix, on a thread of the
   * client's, until the result is run.
   */
  public Runnable watchQuery(Query query, Consumer<List<Query.Row>> watcher) {
    return queries.watchQuery(query, watcher);
  }

  /**
   * Returns the damage found in the device's data on opening. In that case a new database holds the
   * readable writes, and states are fetched again automatically.
   */
  public Optional<Damage> damage() {
    return Optional.ofNullable(damage);
  }

  /** Runs a task during which no view changes but by the task itself. */
  <T> T locked(Supplier<T> task) {
    synchronized (loop) {
      return task.get();
    }
  }

  /** Calls with all that happens, on a thread of the client's, until the result is run. */
  public Runnable listen(Consumer<News> listener) {
    return listeners.add(listener);
  }

  /** Passes news on, under the lock of the loop. */
  private void hear(News news) {
    if (news instanceof News.Stopped stop) {
      stopped = stop.problem();
    } else if (news instanceof News.Moved moved) {
      writes.moved(moved.write());
    } else if (news instanceof News.Conflict conflict) {
      callbacks.run(() -> writes.resolve(conflict.write(), queue()));
    } else if (news instanceof News.Answered answered) {
      reads.answered(answered);
    } else if (news instanceof News.Synced synced) {
      syncs.ended(synced, loop.state());
    }
    listeners.tell(news);
  }

  /**
   * Syncs all that was wanted or written before this call. The result says what came of it, or why
   * it did not get through; it fails only if the client is closed first. What was set aside is in
   * {@link #status} and {@link EdgeQueue#refused}.
   *
   * @throws IllegalStateException if the device is paused, stopped or closed
   */
  public CompletableFuture<News.Synced> sync() {
    synchronized (loop) {
      loop.requireOpen();
      Phase phase = loop.state().phase();
      if (phase == Phase.PAUSED || phase == Phase.STOPPED) {
        throw new IllegalStateException("the device is " + phase + ": resume it first");
      }
      CompletableFuture<News.Synced> done = syncs.add(loop.state());
      loop.take(new Input.Wake(true));
      return done;
    }
  }

  /** Returns the phase of the sync, its last error, and what does not sync. */
  public SyncStatus status() {
    DeviceState state = loop.state();
    return new SyncStatus(state.phase(), state.error(), state.setAside(), state.facts().user());
  }

  /**
   * Calls with the status, now and when it has changed, on a thread of the client's, until the
   * result is run.
   */
  public Runnable watchStatus(Consumer<SyncStatus> watcher) {
    AtomicReference<@Nullable SyncStatus> last = new AtomicReference<>();
    return listeners.watch(
        news -> !(news instanceof News.Moved),
        () -> {
          SyncStatus status = status();
          if (!status.equals(last.getAndSet(status))) {
            watcher.accept(status);
          }
        });
  }

  /** Has a rule decide conflicts of the device's writes to entities of a type. */
  public void decide(String type, ConflictRule rule) {
    writes.decide(type, rule);
  }

  /** Returns the device's writes, those with problems too. */
  public EdgeQueue queue() {
    return new EdgeQueue(this, loop);
  }

  /** Suspends syncing until {@link #resume}. */
  public void pause() {
    loop.take(new Input.Pause());
  }

  /** Syncs again, also after it was stopped. */
  public void resume() {
    loop.take(new Input.Resume());
  }

  /** Reports that the platform has gained or lost its network. */
  public void networkChanged(boolean isThere) {
    loop.take(
        isThere
            ? new Input.Wake(true)
            : new Input.Lost(loop.state().link(), "there is no network", 0));
  }

  /** The platform says that there is a network of this quality now. */
  public void networkChanged(NetworkQuality quality) {
    loop.take(new Input.Network(quality));
    networkChanged(true);
  }

  /**
   * Says why the device has stopped, if it has: it was revoked, its program is too old, or its
   * token is of another user. Its writes are kept.
   */
  public Optional<Frame.Problem> stopped() {
    return loop.state().phase() == Phase.STOPPED ? Optional.ofNullable(stopped) : Optional.empty();
  }

  /**
   * Gives the data and the unsent writes to the user of the current token, and syncs again unless
   * paused. This is for a token that replaces one of another name; people {@link #signOut}.
   */
  public void acceptNewUser() {
    loop.request(new Input.AcceptNewUser(), null);
  }

  /**
   * Closes the client and deletes its data, including telemetry, so that another user can have the
   * folder. Call {@link #sync} and {@link EdgeQueue#unsent} first to learn what that would lose.
   *
   * @return the writes that no majority of nodes had
   * @throws IllegalStateException if the client is closed
   * @throws StoreException if a file cannot be deleted
   */
  public List<QueuedWrite> signOut() {
    loop.requireOpen();
    List<QueuedWrite> unsent = new ArrayList<>();
    loop.close(
        () -> {
          failFutures();
          unsent.addAll(queue().unsent());
        });
    loop.forget();
    if (folder != null) {
      DeviceFolder.wipe(folder);
    }
    return unsent;
  }

  /**
   * Ends the sync. What is pending stays on the disk. Open futures fail with an {@link
   * EdgeException} of the code {@code closed}.
   */
  @Override
  public void close() {
    loop.close(this::failFutures);
  }

  private void failFutures() {
    callbacks.close();
    syncs.close();
    reads.close();
    writes.close();
  }
}
