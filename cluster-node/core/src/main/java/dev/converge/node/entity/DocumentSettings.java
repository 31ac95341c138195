package dev.converge.node.entity;

import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.pekko.journal.ReplicaLog;
import dev.converge.pekko.replication.PeerRequests;
import dev.converge.pekko.replication.ReplicaState;
import dev.converge.pekko.threads.Failures;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the settings that judge document events which name none: those of released versions, and
 * those written while an upgrade was held. A node stores the settings that it first finds. A node
 * that starts without data takes them from a peer instead, because its configuration may be newer
 * than the events that it is about to receive. Thread-safe.
 */
public final class DocumentSettings implements AutoCloseable {
  /** The name of the journal's state, and the topic of the request to peers. */
  public static final String NAME = "first-document-settings";

  private static final Logger LOG = LoggerFactory.getLogger(DocumentSettings.class);
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(5);
  private static final long PAUSE_MILLIS = 50;

  private final ReplicaLog log;
  private final Map<String, DocumentPolicy> configured = new HashMap<>();
  private volatile FirstSettings known;
  private volatile boolean isClosed;

  /** Reads the stored settings and adds those of new types. Blocks on the database. */
  public DocumentSettings(ReplicaLog log, Map<String, DocumentTypeConfig> documents) {
    this.log = log;
    documents.forEach((type, rules) -> configured.put(type, ReadyMadeTypes.policy(rules)));
    FirstSettings stored =
        log.state(NAME)
            .map(FirstSettings::decode)
            .orElseGet(() -> new FirstSettings(!log.held().isEmpty(), Map.of(), Set.of()));
    known = stored.with(configured);
    if (!known.equals(stored)) {
      log.putState(NAME, known.encode()).toCompletableFuture().join();
    }
  }

  /** Returns the types, the configured document types among them with these settings. */
  public List<HostedType<?, ?, ?>> applyTo(List<HostedType<?, ?, ?>> types) {
    return types.stream().<HostedType<?, ?, ?>>map(this::applyTo).toList();
  }

  private HostedType<?, ?, ?> applyTo(HostedType<?, ?, ?> type) {
    String name = type.type().name();
    DocumentPolicy policy = configured.get(name);
    return policy == null
        ? type
        : new DocumentType(
            name,
            policy,
            () -> DocumentPolicy.of(Objects.requireNonNull(known.first().get(name))),
            known.manual().contains(name));
  }

  /**
   * Answers peers, and asks them if this node started without data.
   *
   * @param reload is called if the settings have changed, so that entities in memory fold again
   */
  public void start(PeerRequests peers, ReplicaState replicas, Executor executor, Runnable reload) {
    peers.handle(NAME, request -> CompletableFuture.completedFuture(known.encode()));
    Executor later =
        CompletableFuture.delayedExecutor(PAUSE_MILLIS, TimeUnit.MILLISECONDS, executor);
    learn(peers, () -> replicas.refusesWrites() == null, later, reload);
  }

  /** Asks until a peer knows the settings, or this node is a member and no peer does. */
  private void learn(
      PeerRequests peers, BooleanSupplier isMember, Executor later, Runnable reload) {
    if (known.isSettled() || isClosed) {
      return;
    }
    boolean isLastRound = isMember.getAsBoolean();
    CompletableFuture<?>[] answers =
        peers.peers().stream()
            .map(peer -> peers.ask(peer, NAME, new byte[0], ANSWER_LIMIT))
            .map(
                answer ->
                    answer
                        .thenAccept(bytes -> adopt(FirstSettings.decode(bytes), reload))
                        .toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new);
    CompletableFuture.allOf(answers)
        .whenCompleteAsync(
            (done, error) -> {
              // Released versions refuse the request; only a missing answer is worth another try.
              if (isLastRound
                  && !(error != null && Failures.cause(error) instanceof TimeoutException)) {
                adopt(new FirstSettings(true, Map.of(), Set.of()), reload);
              }
              learn(peers, isMember, later, reload);
            },
            later);
  }

  private synchronized void adopt(FirstSettings peer, Runnable reload) {
    FirstSettings before = known;
    if (isClosed || before.isSettled() || !peer.isSettled()) {
      return;
    }
    known = before.adopting(peer);
    log.putState(NAME, known.encode())
        .exceptionally(
            error -> {
              LOG.warn(
                  "cannot store the initial document settings; they will be requested again"
                      + " at the next start",
                  error);
              return null;
            });
    if (!known.first().equals(before.first())) {
      reload.run();
    }
  }

  @Override
  public synchronized void close() {
    isClosed = true;
  }
}
