package dev.converge.node.types;

import dev.converge.entity.internal.builtin.DocumentExpiry;
import dev.converge.entity.internal.builtin.DocumentPolicy;
import dev.converge.entity.internal.builtin.DocumentType;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.internal.LifetimeSettings;
import dev.converge.node.entity.HostedType;
import dev.converge.node.entity.ReadyMadeTypes;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.replication.PeerRequests;
import dev.converge.replica.replication.ReplicaState;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.threads.Scheduler;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps the settings that judge document events which name none: those that were written in cluster
 * format 1. A node stores the settings that it first finds. A node that starts without data takes
 * them from a peer instead, because its configuration may be newer than the events that it is about
 * to receive. All partitions run the same types, so they have the same settings, and each stores a
 * copy. Thread-safe.
 */
public final class DocumentSettings {
  /** The name of the journal's state, and the topic of the request to peers. */
  public static final String NAME = "first-document-settings";

  private static final Logger LOG = Loggers.of(DocumentSettings.class);
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(5);
  private static final Duration PAUSE = Duration.ofMillis(50);

  private final Map<String, DocumentPolicy> configured = new HashMap<>();

  /** Guarded by this. */
  private final Set<Copy> copies = new HashSet<>();

  private volatile FirstSettings known = new FirstSettings(false, Map.of(), Set.of());

  /** Creates the settings of a node; {@link #read} its journals before using them. */
  public DocumentSettings(Map<String, DocumentTypeConfig> documents) {
    documents.forEach((type, rules) -> configured.put(type, ReadyMadeTypes.policy(rules)));
  }

  /** Adds the settings that a partition has stored. Blocks on the database. */
  public void read(ReplicaLog log) {
    FirstSettings stored = storedIn(log);
    synchronized (this) {
      change(known.including(stored));
    }
  }

  private static FirstSettings storedIn(ReplicaLog log) {
    return log.state(NAME)
        .map(FirstSettings::decode)
        .orElseGet(() -> new FirstSettings(!log.held().isEmpty(), Map.of(), Set.of()));
  }

  /**
   * Adds the settings of new types, and returns the types, the configured document types among them
   * with these settings.
   *
   * @param canCycle tells the types whose moves can conflict under any resolver
   */
  public synchronized List<HostedType<?, ?, ?>> applyTo(
      List<HostedType<?, ?, ?>> types,
      Predicate<String> canCycle,
      Map<String, LifetimeSettings> lifetimes) {
    change(known.with(configured));
    return types.stream()
        .<HostedType<?, ?, ?>>map(
            type -> applyTo(type, canCycle, lifetimes.get(type.type().name())))
        .toList();
  }

  private HostedType<?, ?, ?> applyTo(
      HostedType<?, ?, ?> type, Predicate<String> canCycle, @Nullable LifetimeSettings lifetime) {
    String name = type.type().name();
    DocumentPolicy policy = configured.get(name);
    return policy == null
        ? type
        : new DocumentType(
            name,
            policy,
            () -> DocumentPolicy.of(Objects.requireNonNull(known.first().get(name))),
            known.manual().contains(name) || canCycle.test(name),
            lifetime == null
                ? DocumentExpiry.NONE
                : new DocumentExpiry(
                    lifetime.expireAfter().isPresent() || lifetime.expireAt().isPresent(),
                    lifetime.expireAt().orElse(null)));
  }

  /**
   * Returns a partition's copy of the settings, which is not started yet.
   *
   * @param reload is called if the settings have changed, so that entities in memory fold again
   */
  public Copy copyIn(ReplicaLog log, Runnable reload) {
    return new Copy(log, reload);
  }

  private synchronized void adopt(Copy asker, FirstSettings peer) {
    if (copies.contains(asker) && !known.isSettled() && peer.isSettled()) {
      change(known.adopting(peer));
    }
  }

  private synchronized void change(FirstSettings next) {
    FirstSettings before = known;
    known = next;
    if (next.equals(before)) {
      return;
    }
    for (Copy copy : copies) {
      copy.log
          .putState(NAME, next.encode())
          .exceptionally(error -> {
            LOG.warn(
                "cannot store the initial document settings; they will be requested again"
                    + " at the next start",
                error);
            return null;
          });
      if (!next.first().equals(before.first())) {
        copy.reload.run();
      }
    }
  }

  /** The settings in one partition's journal, kept up to date until they are closed. */
  public final class Copy implements AutoCloseable {
    private final ReplicaLog log;
    private final Runnable reload;
    private volatile boolean isClosed;

    private Copy(ReplicaLog log, Runnable reload) {
      this.log = log;
      this.reload = reload;
    }

    /**
     * Stores the settings, answers the partition's peers, and asks them if this node started
     * without data. Blocks on the database.
     */
    public void start(PeerRequests peers, ReplicaState replicas, Executor executor) {
      store(storedIn(log)).toCompletableFuture().join();
      peers.handle(NAME, _ -> CompletableFuture.completedFuture(known.encode()));
      Executor later = Scheduler.on(executor).delayed(PAUSE);
      // A node that has reached no peer also accepts writes, but may still join a cluster.
      learn(peers, () -> replicas.set() != null && replicas.refusesWrites() == null, later);
    }

    private CompletionStage<Void> store(FirstSettings stored) {
      synchronized (DocumentSettings.this) {
        copies.add(this);
        return known.equals(stored)
            ? CompletableFuture.completedFuture(null)
            : log.putState(NAME, known.encode());
      }
    }

    /** Asks until a peer knows the settings, or this node is a member and no peer does. */
    private void learn(PeerRequests peers, BooleanSupplier isMember, Executor later) {
      if (known.isSettled() || isClosed) {
        return;
      }
      boolean isLastRound = isMember.getAsBoolean();
      CompletableFuture<?>[] answers =
          peers.peers().stream()
              .map(peer -> peers.ask(peer, NAME, new byte[0], ANSWER_LIMIT))
              .map(answer ->
                  answer
                      .thenAccept(bytes -> adopt(this, FirstSettings.decode(bytes)))
                      .toCompletableFuture())
              .toArray(CompletableFuture<?>[]::new);
      CompletableFuture.allOf(answers)
          .whenCompleteAsync(
              (_, error) -> {
                // Released versions refuse the request; only a missing answer is worth another try.
                if (isLastRound
                    && !(error != null && Failures.cause(error) instanceof TimeoutException)) {
                  adopt(this, new FirstSettings(true, Map.of(), Set.of()));
                }
                learn(peers, isMember, later);
              },
              later);
    }

    @Override
    public void close() {
      synchronized (DocumentSettings.this) {
        isClosed = true;
        copies.remove(this);
      }
    }
  }
}
