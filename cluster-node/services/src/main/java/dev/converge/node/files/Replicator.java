package dev.converge.node.files;

import dev.converge.node.files.FileException.Reason;
import dev.converge.node.files.FileStatistics.Count;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.Failures;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;

/** Finds the nodes that have a file, and copies it from one of them. Thread-safe. */
final class Replicator {
  private static final Logger LOG = Loggers.of(Replicator.class);

  /** Offers beyond this number are dropped; {@link CatchUp} finds their files later. */
  private static final int MAX_OFFERS = 1_000;

  private final String self;
  private final Supplier<Set<String>> members;
  private final PeerFiles peers;
  private final LocalFiles local;
  private final Catalog catalog;
  private final FileStatistics statistics;
  private final Executor transfers;
  private final Executor background;
  private final LongSupplier nanos;
  private final Map<FileKey, CompletableFuture<Boolean>> running = new ConcurrentHashMap<>();
  private final Set<FileKey> offers = ConcurrentHashMap.newKeySet();

  /**
   * The peers that have a file, the quickest and thus nearest first, and those that did not say.
   */
  private record Holders(Set<String> having, Set<String> silent) {}

  /**
   * Creates a replicator.
   *
   * @param members the nodes of the cluster; empty until it has formed
   * @param background takes offers, with fewer threads than {@code transfers}, so that a backlog
   *     does not delay the files that clients wait for
   */
  Replicator(
      String self,
      Supplier<Set<String>> members,
      PeerFiles peers,
      LocalFiles local,
      Catalog catalog,
      FileStatistics statistics,
      Executor transfers,
      Executor background,
      LongSupplier nanos) {
    this.self = self;
    this.members = members;
    this.peers = peers;
    this.local = local;
    this.catalog = catalog;
    this.statistics = statistics;
    this.transfers = transfers;
    this.background = background;
    this.nanos = nanos;
  }

  /** Offers a stored file to all peers, and returns whether a majority of the nodes has it. */
  CompletionStage<Boolean> offer(FileKey key) {
    Set<String> all = members.get();
    return locate(key, all, true)
        .thenApply(holders ->
            all.stream().filter(it -> it.equals(self) || holders.having().contains(it)).count()
                > all.size() / 2);
  }

  /** Copies a file that a peer has offered, if this node knows a reference to it. */
  void offered(FileKey key) {
    if (offers.size() < MAX_OFFERS && offers.add(key)) {
      background.execute(() -> {
        try {
          Long size = catalog.referenced(key.entity(), Set.of(key.hash())).get(key.hash());
          if (size != null) {
            fetch(key, size).get();
          }
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
        } catch (ExecutionException | RuntimeException e) {
          LOG.debug("Cannot copy {} yet", key, e);
        } finally {
          offers.remove(key);
        }
      });
    }
  }

  /**
   * Copies a file to this node; concurrent calls share one transfer.
   *
   * @return false if no node has it. Fails with a {@link FileException} if that is not known, or if
   *     the transfer fails
   */
  CompletableFuture<Boolean> fetch(FileKey key, long size) {
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    CompletableFuture<Boolean> earlier = running.putIfAbsent(key, result);
    if (earlier != null) {
      return earlier.copy();
    }
    CompletableFuture.completedFuture(key)
        .thenCompose(it -> locate(it, members.get(), false))
        .thenApplyAsync(holders -> copyFromAny(key, size, holders), transfers)
        .whenComplete((isCopied, error) -> {
          running.remove(key);
          if (error == null) {
            result.complete(isCopied);
          } else {
            result.completeExceptionally(error);
          }
        });
    return result.copy();
  }

  private CompletionStage<Holders> locate(FileKey key, Set<String> nodes, boolean isOffer) {
    Set<String> reachable = peers.reachable();
    Set<String> having = new CopyOnWriteArraySet<>();
    Set<String> silent = new ConcurrentSkipListSet<>(nodes);
    silent.remove(self);
    List<CompletableFuture<?>> answers = new ArrayList<>();
    for (String peer : reachable) {
      answers.add(
          peers
              .has(peer, key, isOffer)
              .thenAccept(has -> {
                silent.remove(peer);
                if (has) {
                  having.add(peer);
                }
              })
              .toCompletableFuture());
    }
    return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
        .handle((_, _) -> new Holders(new LinkedHashSet<>(having), new TreeSet<>(silent)));
  }

  private boolean copyFromAny(FileKey key, long size, Holders holders) {
    for (String peer : holders.having()) {
      try {
        copy(peer, key, size);
        return true;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        break;
      } catch (IOException | ExecutionException | FileException e) {
        statistics.add(Count.COPY_FAILED, 1);
        LOG.warn("Cannot copy {} from {}: {}", key, peer, Failures.cause(e).toString());
      }
    }
    Set<String> possible = holders.having().isEmpty() ? holders.silent() : holders.having();
    if (possible.isEmpty()) {
      return false;
    }
    throw new FileException(
        Reason.UNAVAILABLE,
        key
            + " is not on this node, and cannot be fetched from "
            + String.join(", ", possible)
            + " now; retry later or use another node");
  }

  private void copy(String peer, FileKey key, long size)
      throws IOException, ExecutionException, InterruptedException {
    long offset = local.copyOffset(key);
    ReadAhead pieces = new ReadAhead(at -> peers.read(peer, key, at), size, nanos);
    do {
      byte[] piece = pieces.at(offset);
      if (piece.length == 0 && offset < size) {
        throw new IOException("its copy ends at byte " + offset + " of " + size);
      }
      offset = local.copy(key, size, offset, piece);
    } while (offset < size);
  }
}
