package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Handling;
import dev.converge.edge.client.core.NetworkQuality;
import dev.converge.edge.client.core.News;
import dev.converge.edge.client.core.Phase;
import dev.converge.edge.client.core.Queued;
import dev.converge.edge.client.core.Status;
import dev.converge.edge.client.core.SyncError;
import dev.converge.edge.client.internal.core.DeviceState;
import dev.converge.edge.client.internal.core.EntityRange;
import dev.converge.edge.client.internal.core.Input;
import dev.converge.edge.client.internal.shell.BearerToken;
import dev.converge.edge.client.internal.store.DeviceFolder;
import dev.converge.edge.client.internal.store.DeviceStore;
import dev.converge.edge.client.internal.store.FileStore;
import dev.converge.edge.client.internal.store.MemoryStore;
import dev.converge.edge.client.internal.store.SqliteStore;
import dev.converge.edge.client.internal.threads.Callbacks;
import dev.converge.edge.client.internal.threads.Listeners;
import dev.converge.edge.client.internal.value.DeviceIdentity;
import dev.converge.edge.client.shell.Transport;
import dev.converge.edge.client.store.Damage;
import dev.converge.edge.client.store.StoreException;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.entity.internal.platform.DurableFiles;
import dev.converge.entity.internal.platform.PrivateFiles;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.Fields;
import dev.converge.pekko.EntityType;
import java.io.File;
import java.io.IOException;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An offline-first client that stores entities on a device. Writes are stored locally and are
 * visible immediately. The client uploads them through any reachable node, the cluster deduplicates
 * them, and the client downloads changes made elsewhere. Thread-safe.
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
  private static final Logger LOG = LoggerFactory.getLogger(EdgeClient.class);
  private static final int NAME_BITS = 48;
  private static final int NAME_BASE = 36;

  final Loop loop;
  final Reads reads;
  final Writes writes;
  private final DeviceTypes types;
  private final Subscriptions subscriptions;
  private final Queries queries;
  private final @Nullable Attachments attachments;
  private final Callbacks callbacks = new Callbacks();
  private final Listeners listeners = new Listeners(callbacks);

  /** Apart from the others, because a change of groups is no {@link News} of its own. */
  private final Listeners groupWatchers = new Listeners(callbacks);

  /** Likewise, because the end of an upload is none. */
  private final Listeners statusWatchers = new Listeners(callbacks);

  private final Syncs syncs = new Syncs(callbacks);
  private final @Nullable File folder;
  private final AtomicLong ids = new AtomicLong();
  private final @Nullable Damage damage;
  private volatile Frame.@Nullable Problem stopped;

  EdgeClient(EdgeConfig config, DeviceStore store, Transport transport, @Nullable Damage damage) {
    this(config, store, transport, null, damage);
  }

  private EdgeClient(
      EdgeConfig config,
      DeviceStore store,
      Transport transport,
      @Nullable BearerToken supplied,
      @Nullable Damage damage) {
    this.damage = damage;
    this.folder = config.folder();
    this.types = new DeviceTypes(config, this::device);
    Map<String, Integer> schemas = types.schemas();
    Function<String, DeviceIdentity> self =
        device ->
            new DeviceIdentity(
                device,
                name(),
                config.client(),
                schemas,
                new TreeSet<>(schemas.keySet()),
                Set.of(Capabilities.GZIP, Capabilities.LOST, Capabilities.PATCH));
    this.loop =
        new Loop(config, types, self, store, transport, supplied, this::onNews, this::onGroups);
    ViewCache views = new ViewCache(loop);
    this.reads = new Reads(loop, views, types, config.levels(), callbacks);
    this.writes =
        new Writes(
            loop,
            types,
            views,
            reads,
            callbacks,
            config.credential() != null || config.supplier() != null);
    this.subscriptions = new Subscriptions(loop, types);
    this.queries = new Queries(loop, types, reads, listeners);
    this.attachments =
        folder != null && store instanceof SqliteStore sqlite
            ? new Attachments(
                config,
                loop,
                types,
                reads,
                callbacks,
                new FileStore(folder, sqlite.storageCipher()).notifying(this::onStatus))
            : null;
  }

  /**
   * Opens the local database and starts syncing in the background.
   *
   * @throws StoreException if the database cannot be read, the storage key is wrong, the database
   *     belongs to another {@linkplain EdgeConfig#user user}, or another process is using it
   */
  public static EdgeClient open(EdgeConfig config) {
    BearerToken token = config.token();
    return open(config, config.transport(token), config.supplier() == null ? null : token);
  }

  /** Opens a client like {@link #open(EdgeConfig)}, but with a custom transport. */
  public static EdgeClient open(EdgeConfig config, Transport transport) {
    return open(config, transport, null);
  }

  private static EdgeClient open(
      EdgeConfig config, Transport transport, @Nullable BearerToken supplied) {
    DeviceStore store = openStore(config);
    try {
      Damage damage = store instanceof SqliteStore sqlite ? sqlite.damage() : null;
      EdgeClient client = new EdgeClient(config, store, transport, supplied, damage);
      client.claim(config);
      if (client.attachments != null) {
        client.attachments.start();
      }
      client.loop.take(new Input.Wake(true));
      return client;
    } catch (RuntimeException e) {
      store.close();
      throw e;
    }
  }

  /** Compares the configured user and device name with those that the directory has stored. */
  private void claim(EdgeConfig config) {
    String user = config.namedUser();
    String owner = loop.state().facts().owner();
    if (user != null && owner == null) {
      loop.request(new Input.Claim(user), null);
    } else if (user != null && !user.equals(owner)) {
      throw new StoreException(
          (folder + " belongs to the user '" + owner + "', not '" + user + "'; ")
              + "use another directory, or open it as its owner and sign out",
          null);
    }
    if (config.device() != null && !config.device().equals(device())) {
      LOG.warn(
          "{} belongs to the device '{}', so the name '{}' is ignored; to start a new device, use"
              + " another directory or sign out first",
          folder,
          device(),
          config.device());
    }
  }

  private static DeviceStore openStore(EdgeConfig config) {
    String device = WriteName.checkDevice(config.device() == null ? name() : config.device());
    File folder = config.folder();
    if (folder == null) {
      return new MemoryStore(device);
    }
    try {
      DurableFiles.syncName(PrivateFiles.directory(folder.toPath()));
    } catch (IOException e) {
      throw new IllegalArgumentException("cannot create the directory " + folder, e);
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

  /**
   * Returns the cluster time in milliseconds since the Unix epoch, or an empty value if the device
   * has no session.
   */
  public OptionalLong clusterTime() {
    return loop.state().clusterTime(loop.now());
  }

  /** Returns the name of this device. */
  public String device() {
    return loop.state().self().device();
  }

  /** Opens an entity and subscribes the device to it. */
  public EdgeEntity entity(String type, String id) {
    return new EdgeEntity(this, subscriptions.wanted(type, id), types.handling(type));
  }

  /**
   * Opens an entity of a {@linkplain EdgeConfig#type custom type}, whose commands and states are
   * the type's own classes, and subscribes the device to it.
   */
  public <C, S> TypedEntity<C, S> entity(EntityType<C, ?, S> type, String id) {
    HostedType<C, ?, S> hosted = types.hosted(type);
    return new TypedEntity<>(
        this, subscriptions.wanted(type.name(), id), types.handling(type.name()), hosted);
  }

  /**
   * Returns the state in a view of a custom type, such as that of a query's row.
   *
   * @throws IllegalStateException if access to the entity is denied, or it was erased
   */
  public <S> S state(EntityType<?, ?, S> type, View view) {
    if (view.value().isNull()) {
      throw new IllegalStateException(
          "this view of a '"
              + type.name()
              + "' has no state, because access is denied or the entity was erased; check"
              + " EdgeEntity.error() first");
    }
    return types.hosted(type).parseState(view.value());
  }

  /** Returns the command of a queued write to an entity of a custom type. */
  public <C> C command(EntityType<C, ?, ?> type, QueuedWrite write) {
    return types.hosted(type).parseCommand(Fields.of("the command", write.command()));
  }

  /** Opens a document and subscribes the device to it. */
  public EdgeDocument document(String type, String id) {
    return new EdgeDocument(this, subscriptions.wanted(type, id), types.handling(type));
  }

  /** Opens a collaborative text and subscribes the device to it. */
  public EdgeText text(String id) {
    return new EdgeText(this, subscriptions.wanted("text", id), types.handling("text"));
  }

  /** Opens a collaborative list and subscribes the device to it. */
  public EdgeList list(String id) {
    return new EdgeList(this, subscriptions.wanted("list", id), types.handling("list"));
  }

  /**
   * Opens a CRDT value of the given kind, such as {@code orset} or {@code pncounter}, and
   * subscribes the device to it.
   */
  public EdgeValue value(String kind, String id) {
    return new EdgeValue(this, subscriptions.wanted("value", id), types.handling("value"), kind);
  }

  /**
   * Returns an escrow, and subscribes to it. Register the type with {@code EdgeConfig.type(new
   * EscrowType())}.
   */
  public EdgeEscrow escrow(String id) {
    return new EdgeEscrow(this, subscriptions.wanted("escrow", id), types.handling("escrow"));
  }

  /**
   * Generates an id for a new entity, without contacting the cluster. No other device generates the
   * same id, so the id is permanent and references to it remain valid after the sync.
   */
  public String newId(String prefix) {
    return prefix + author() + "." + ids.incrementAndGet();
  }

  /** Returns a name that only this run of this device has. */
  String author() {
    return loop.state().self().author();
  }

  /**
   * Unsubscribes from an entity and deletes its local state. Its pending writes are still uploaded.
   */
  public void leave(String type, String id) {
    loop.subscribe(new Input.Leave(Set.of(new EntityName(type, id))));
  }

  /**
   * Subscribes to all entities of a type whose ids start with {@code prefix}, including entities
   * that are created later. The subscription persists across restarts.
   *
   * @param prefix the id prefix; the empty string selects all entities of the type
   */
  public void want(String type, String prefix) {
    want(type, prefix, Map.of());
  }

  /**
   * Subscribes like {@link #want(String, String)}, but only to entities whose state matches the
   * conditions. An entity that no longer matches is removed from the device, unless the application
   * has opened it.
   *
   * @param where maps a path, such as {@code fields.state}, to an allowed value or a list of
   *     allowed values
   */
  public void want(String type, String prefix, Map<String, ?> where) {
    subscriptions.want(type, prefix, where);
  }

  /**
   * Cancels a subscription created with {@link #want} and deletes the local state of its entities,
   * including those that were opened individually. Pending writes are still uploaded.
   */
  public void leaveAll(String type, String prefix) {
    subscriptions.leaveAll(type, prefix);
  }

  /** Returns the sorted names of all entities that the device stores or has subscribed to. */
  public SortedSet<EntityName> entities() {
    SortedSet<EntityName> names = new TreeSet<>();
    loop.state().entities().forEach((name, known) -> names.add(name));
    return names;
  }

  /** Returns the subset of {@link #entities()} that has the given type and id prefix. */
  public SortedSet<EntityName> entities(String type, String prefix) {
    SortedSet<EntityName> names = entities();
    names.removeIf(name -> !new EntityRange(type, prefix).has(name));
    return names;
  }

  /**
   * Declares all indexes of a type, and replaces earlier ones. Call it after each {@link #open}.
   *
   * <p>An index is a list of paths. A query uses it if it tests the leading paths with {@code
   * equal} or {@code in}, or bounds or sorts by the next ones. A path that ends with {@code []}
   * indexes the elements of an array for {@code contains}. Indexes are built in the background, and
   * a query waits for them. They are stored, except with a {@linkplain EdgeConfig#storageKey
   * storage key} or {@linkplain EdgeConfig#sealed sealed fields}: those are rebuilt in memory in
   * each run.
   *
   * @param indexes for example {@code List.of(List.of("fields.state", "fields.due"))}; empty
   *     deletes the stored indexes
   */
  public void index(String type, List<List<String>> indexes) {
    queries.index(type, indexes);
  }

  /**
   * Runs a query against the local entities, without contacting the cluster. Without a suitable
   * {@linkplain #index index}, it reads every entity that matches the query's prefix.
   */
  public List<Query.Row> query(Query query) {
    return queries.query(query);
  }

  /**
   * Counts the local entities that match a query, regardless of its limit. No entity is read if an
   * index answers all conditions.
   */
  public int count(Query query) {
    return queries.count(query);
  }

  /**
   * Returns whether a {@linkplain #want subscription} that includes all matches of a query has
   * loaded, for all of the user's groups, which distinguishes an empty result from one that is
   * still loading. Check it again when {@link #watchStatus} reports a change.
   */
  public boolean isComplete(Query query) {
    return queries.isComplete(query);
  }

  /**
   * Calls {@code watcher} on a client thread with the query result, initially and after changes
   * within its prefix. If the type has {@linkplain #index indexes}, only changed entities are read
   * again, until too few rows remain to fill the limit. Run the returned {@code Runnable} to stop
   * watching.
   */
  public Runnable watchQuery(Query query, Consumer<List<Query.Row>> watcher) {
    return queries.watchQuery(query, watcher);
  }

  /**
   * Sets the validator of a document type. A write that introduces an error, or changes a value
   * that has one, throws {@link RefusedException} with the code {@code invalid} and is not queued.
   */
  public void validate(String type, Validator validator) {
    writes.validate(type, validator);
  }

  /**
   * Returns the {@linkplain EdgeDocument#attach attachments} that a majority of nodes does not have
   * yet. Signing out deletes them.
   */
  public List<FileUpload> uploads() {
    return attachments == null ? List.of() : attachments.uploads();
  }

  /**
   * Abandons an upload and deletes the device's copy of the file. Its reference stays; {@link
   * EdgeDocument#detach} removes both.
   */
  public void dropUpload(FileUpload upload) {
    loop.requireOpen();
    attachments().drop(upload);
  }

  /** Stores a write, and ensures that the files which it references are uploaded for its entity. */
  Written write(EntityName name, Handling handling, JsonNode command) {
    return withFiles(name, command, () -> writes.write(name, handling, command));
  }

  /** Queues the command of a lost write again. */
  void repeat(Queued lost) {
    JsonNode command = loop.command(lost.seq());
    var unused = withFiles(lost.entity(), command, () -> writes.repeat(lost, command));
  }

  /** Removes a failed write with its batch, and the files that only they have. */
  void drop(Queued failed) {
    Runnable drop = () -> loop.request(new Input.Drop(failed.seq()), null);
    if (attachments == null) {
      drop.run();
    } else {
      attachments.dropWith(loop.state().queue().unit(failed), drop);
    }
  }

  private Written withFiles(EntityName name, JsonNode command, Supplier<Written> write) {
    return attachments == null || writes.isInBatch()
        ? write.get()
        : attachments.withCopies(name, command, write);
  }

  /**
   * Makes the writes of {@code writer} an all-or-nothing batch, also offline. They are stored and
   * shown together when it returns, and nothing is if it throws. The cluster applies or refuses
   * them together, and the operations of the {@linkplain #queue queue} affect all of them.
   *
   * <pre>{@code
   * client.batch(b -> {
   *   b.document("order", "shop-1/o7").patch(Map.of("state", "placed"));
   *   b.document("stock", "shop-1/bolt").increment("count", -2);
   * });
   * }</pre>
   *
   * <p>A batch has one write each for at most 100 entities, which must share a partition key if the
   * cluster has several partitions. Views do not change while {@code writer} runs, so it must not
   * wait for a read or a sync. It cannot attach files.
   *
   * @param writer gets this client; every write that it makes on the calling thread is a part
   * @return the number and view of the first part. The verdict completes when all parts have one:
   *     with the part at fault, or else one that has lost to a concurrent write, or else any
   * @throws RefusedException if a write is invalid, or the batch is empty or too large
   */
  public Written batch(Consumer<EdgeClient> writer) {
    return writes.batch(() -> writer.accept(this), this::withFiles);
  }

  /**
   * Returns whether the device has all that it has subscribed to, as of one sync since it was
   * opened, at a gateway that had all of its states. It then shows every {@linkplain #batch batch}
   * completely or not at all. That holds within the result of a query; a batch may arrive between
   * two calls.
   */
  public boolean isLoaded() {
    return loop.state().isLoaded();
  }

  /**
   * Limits the size of the attachments that the device caches, for this run. The default is 256
   * MiB. The least recently used files are evicted, but never {@linkplain #uploads unsent} ones.
   */
  public void limitFileCache(long bytes) {
    if (bytes < 0) {
      throw new IllegalArgumentException("the file cache size must not be negative: " + bytes);
    }
    attachments().limitCache(bytes);
  }

  Attachments attachments() {
    if (attachments == null) {
      throw new IllegalStateException("attachments need a data directory; use EdgeConfig.in");
    }
    return attachments;
  }

  /**
   * Returns the database corruption that was detected at startup, if any. After corruption, the
   * client copies the readable writes to a new database and downloads entity states again
   * automatically.
   */
  public Optional<Damage> damage() {
    return Optional.ofNullable(damage);
  }

  /** Runs a task during which only the task itself can change a view. */
  <T> T locked(Supplier<T> task) {
    synchronized (loop) {
      return task.get();
    }
  }

  /**
   * Registers a listener for all client events. It is called on a client thread. Run the returned
   * {@code Runnable} to remove the listener.
   */
  public Runnable listen(Consumer<News> listener) {
    return listeners.add(listener);
  }

  /**
   * Calls {@code listener} on a client thread after each sync and each failed attempt. Run the
   * returned {@code Runnable} to remove the listener.
   */
  public Runnable onReport(Consumer<SyncReport> listener) {
    return loop.reports.add(listener);
  }

  /** Dispatches a client event, under the lock of the loop. */
  private void onNews(News news) {
    if (news instanceof News.Stopped stop) {
      stopped = stop.problem();
    } else if (news instanceof News.Changed changed) {
      queries.changed(changed.entity());
    } else if (news instanceof News.Moved moved) {
      writes.moved(moved.write());
    } else if (news instanceof News.Conflict conflict) {
      callbacks.run(() -> writes.resolve(conflict.write(), queue()));
    } else if (news instanceof News.Answered answered) {
      reads.answered(answered);
    } else if (news instanceof News.Synced synced) {
      loop.reports.ended(synced, loop.state(), loop.now(), callbacks);
      syncs.ended(synced, loop.state());
    } else if (news instanceof News.Now now) {
      loop.reports.entered(now.phase(), loop.now());
    }
    if (attachments != null) {
      attachments.onNews(news);
    }
    listeners.publish(news);
    onStatus();
  }

  /**
   * Syncs all subscriptions and writes that were made before this call. The future completes with
   * the counts of the sync, and with an error if the sync failed. It completes exceptionally only
   * if the client is closed first. Entities that are excluded from syncing are listed in {@link
   * #status}, and failed writes in {@link EdgeQueue#refused}.
   *
   * @throws IllegalStateException if the client is paused, stopped or closed
   */
  public CompletableFuture<News.Synced> sync() {
    synchronized (loop) {
      loop.requireOpen();
      Phase phase = loop.state().phase();
      if (phase == Phase.PAUSED || phase == Phase.STOPPED) {
        throw new IllegalStateException("the device is " + phase + "; call resume() first");
      }
      CompletableFuture<News.Synced> done = syncs.add(loop.state());
      loop.take(new Input.Wake(true));
      return done;
    }
  }

  /**
   * Returns the current sync phase, the last error, the entities that are excluded from syncing,
   * and the work that is only on this device.
   */
  public SyncStatus status() {
    DeviceState state = loop.state();
    Unsent unsent =
        new Unsent(
            state
                .queue()
                .count(write ->
                    !write.isFailed() && (write.status() != Status.SAFE || write.hasLoss())),
            attachments == null ? 0 : attachments.countUnsent(),
            state.queue().count(Queued::isFailed));
    return new SyncStatus(
        state.phase(), state.error(), state.setAside(), state.facts().user(), unsent);
  }

  /**
   * Calls {@code watcher} on a client thread with the status, initially and after each change. Run
   * the returned {@code Runnable} to stop watching.
   */
  public Runnable watchStatus(Consumer<SyncStatus> watcher) {
    AtomicReference<@Nullable SyncStatus> last = new AtomicReference<>();
    return statusWatchers.watch(
        news -> true,
        () -> {
          SyncStatus status = status();
          if (!status.equals(last.getAndSet(status))) {
            watcher.accept(status);
          }
        });
  }

  /**
   * Returns the user's groups as of the last sync, sorted, so that the application can disable what
   * the access rules would refuse. They are stored, and thus available offline. The set is empty
   * before the first sync, and if no access rules apply.
   */
  public Set<String> groups() {
    Frame.Access access = loop.state().facts().access();
    return Collections.unmodifiableSet(
        access == null ? new TreeSet<>() : new TreeSet<>(access.groups()));
  }

  /**
   * Calls {@code watcher} on a client thread with the user's {@linkplain #groups groups}, initially
   * and after each change. Run the returned {@code Runnable} to stop watching.
   */
  public Runnable watchGroups(Consumer<Set<String>> watcher) {
    AtomicReference<@Nullable Set<String>> last = new AtomicReference<>();
    return groupWatchers.watch(
        news -> true,
        () -> {
          Set<String> groups = groups();
          if (!groups.equals(last.getAndSet(groups))) {
            watcher.accept(groups);
          }
        });
  }

  /** Takes no lock, because the files call it under theirs. */
  private void onStatus() {
    if (!statusWatchers.isEmpty()) {
      statusWatchers.publish(new News.Now(Phase.IDLE));
    }
  }

  private void onGroups() {
    groupWatchers.publish(new News.Now(loop.state().phase()));
  }

  /** Sets the rule that resolves conflicts involving this device's writes to entities of a type. */
  public void decide(String type, ConflictRule rule) {
    writes.decide(type, rule);
  }

  /** Returns the device's write queue, which includes failed writes. */
  public EdgeQueue queue() {
    return new EdgeQueue(this, loop);
  }

  /** Suspends syncing until {@link #resume} is called. */
  public void pause() {
    loop.take(new Input.Pause());
  }

  /** Resumes syncing after the client was paused or stopped. */
  public void resume() {
    loop.take(new Input.Resume());
  }

  /**
   * Restricts uploads to critical writes and the earlier writes that they depend on, for a link
   * that is slow or expensive, or lifts the restriction. Other writes and attachments stay queued,
   * and states still arrive. The restriction is not stored.
   */
  public void criticalOnly(boolean isOn) {
    loop.take(new Input.CriticalOnly(isOn));
  }

  /** Notifies the client that network connectivity has been gained or lost. */
  public void networkChanged(boolean isThere) {
    loop.take(
        isThere
            ? new Input.Wake(true)
            : new Input.Lost(loop.state().link(), "the network is unavailable", 0));
  }

  /** Notifies the client that a network of the given quality is available. */
  public void networkChanged(NetworkQuality quality) {
    loop.take(new Input.Network(quality));
    networkChanged(true);
  }

  /**
   * Returns the reason why the client has stopped syncing, if it has: the device was revoked, the
   * application must be upgraded, or the token belongs to a different user. Queued writes are
   * retained.
   */
  public Optional<Frame.Problem> stopped() {
    return loop.state().phase() == Phase.STOPPED ? Optional.ofNullable(stopped) : Optional.empty();
  }

  /**
   * Transfers the local data and the unsent writes to the user of the current token, and resumes
   * syncing unless the client is paused. Use this when the same person has a JWT with another
   * subject. When a different person takes over the device, use {@link #signOut} instead.
   */
  public void acceptNewUser() {
    loop.request(new Input.AcceptNewUser(), null);
  }

  /**
   * Closes the client and deletes its data, including telemetry, so that another user can use the
   * directory. Close an {@code EdgeTelemetry} first, and sign out with a plain client.
   *
   * @throws EdgeException with the code {@code unsent} if a majority of nodes lacks a {@linkplain
   *     EdgeQueue#unsent write}, a {@linkplain #uploads file} or a reading; then nothing is
   *     deleted, and the client stays open
   * @throws IllegalStateException if the client is closed
   * @throws StoreException if a file cannot be deleted
   */
  public void signOut() {
    var unused = signOut(false);
  }

  /**
   * Works like {@link #signOut}, but also deletes the writes, files and readings that only this
   * device may have.
   *
   * @return the writes that a majority of nodes had not acknowledged, and one with the command
   *     {@code ~file} for each {@linkplain #uploads unsent file} whose reference it had
   */
  public List<QueuedWrite> signOutDiscardingUnsent() {
    return signOut(true);
  }

  private List<QueuedWrite> signOut(boolean discards) {
    List<QueuedWrite> unsent;
    // One lock for the check and the closing, so that a concurrent write is counted or refused.
    synchronized (loop) {
      loop.requireOpen();
      unsent = new ArrayList<>(queue().unsent());
      List<FileUpload> files = uploads();
      if (!discards) {
        requireSent(unsent.size(), files.size());
      }
      for (FileUpload file : files) {
        if (unsent.stream().noneMatch(write -> write.references(file))) {
          unsent.add(QueuedWrite.of(file, Instant.ofEpochMilli(loop.now().wall())));
        }
      }
      loop.closeStore(this::failFutures);
    }
    close();
    loop.forget();
    if (folder != null) {
      DeviceFolder.wipe(folder);
    }
    return unsent;
  }

  private void requireSent(int writeCount, int fileCount) {
    boolean hasReadings = folder != null && DeviceFolder.hasUndeliveredReadings(folder);
    if (writeCount > 0 || fileCount > 0 || hasReadings) {
      throw new EdgeException(
          SyncError.UNSENT,
          (writeCount + " writes and " + fileCount + " files are unsent")
              + (hasReadings ? ", and telemetry readings wait for EdgeTelemetry.flush()" : "")
              + "; sync or drop them first, or call signOutDiscardingUnsent()");
    }
  }

  /**
   * Stops syncing and closes the database. Pending writes remain on disk. Incomplete futures fail
   * with an {@link EdgeException} that has the code {@code closed}.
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
    queries.close();
    if (attachments != null) {
      attachments.close();
    }
  }
}
