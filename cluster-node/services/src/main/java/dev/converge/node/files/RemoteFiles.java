package dev.converge.node.files;

import dev.converge.crdt.internal.Hex;
import dev.converge.crdt.internal.Sha256;
import dev.converge.pekko.EntityKey;
import dev.converge.replica.threads.Failures;
import java.io.IOException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;

/**
 * Reads the files of reachable peers for a backup, without storing them. It needs no references, so
 * it includes the files of entities that this node cannot read. Thread-safe; all methods block.
 */
public final class RemoteFiles {
  private final PeerFiles peers;
  private final Predicate<EntityKey> isErased;

  /** A receiver of files. A file starts again at offset 0, or stays unfinished, if a peer fails. */
  public interface Pieces {
    /** Takes the next bytes. The last piece comes only if the content matches its hash. */
    void accept(FileKey key, long offset, boolean isLast, byte[] bytes) throws IOException;
  }

  RemoteFiles(PeerFiles peers, Predicate<EntityKey> isErased) {
    this.peers = peers;
    this.isErased = isErased;
  }

  /**
   * Reads the files of a shard, other than the given ones.
   *
   * @throws FileException if a reachable peer cannot list its files, or a listed file cannot be
   *     read from any peer
   * @throws IOException if {@code out} fails
   */
  public void read(int shard, Set<FileKey> except, Pieces out) throws IOException {
    Map<FileKey, List<String>> holders = new LinkedHashMap<>();
    for (String peer : new TreeSet<>(peers.reachable())) {
      for (FileKey key : list(peer, shard)) {
        if (!except.contains(key) && !isErased.test(key.entity())) {
          holders.computeIfAbsent(key, _ -> new ArrayList<>()).add(peer);
        }
      }
    }
    for (Map.Entry<FileKey, List<String>> file : holders.entrySet()) {
      readFromAny(file.getKey(), file.getValue(), out);
    }
  }

  private List<FileKey> list(String peer, int shard) {
    List<FileKey> keys = new ArrayList<>();
    EntityKey after = new EntityKey("", "");
    try {
      Map<EntityKey, Set<String>> page;
      do {
        page = peers.list(peer, shard, after).toCompletableFuture().join();
        for (Map.Entry<EntityKey, Set<String>> entry : page.entrySet()) {
          after = entry.getKey();
          for (String hash : entry.getValue()) {
            keys.add(new FileKey(after, hash));
          }
        }
      } while (!page.isEmpty());
    } catch (CompletionException e) {
      if (peers.reachable().contains(peer)) {
        throw new FileException(
            FileException.Reason.UNAVAILABLE,
            "cannot list the attachments of "
                + peer
                + " ("
                + Failures.cause(e).getMessage()
                + "); check that it has converge.files.enabled, and retry");
      }
    }
    return keys;
  }

  private void readFromAny(FileKey key, List<String> holders, Pieces out) throws IOException {
    List<String> failures = new ArrayList<>();
    for (String peer : holders) {
      try {
        if (copy(peer, key, out)) {
          return;
        }
        failures.add(peer + " (its copy is damaged)");
      } catch (CompletionException e) {
        boolean isDeleted =
            !peers.has(peer, key, false).exceptionally(_ -> true).toCompletableFuture().join();
        if (!isDeleted) {
          failures.add(peer + " (" + Failures.cause(e).getMessage() + ")");
        }
      }
    }
    if (!failures.isEmpty()) {
      throw new FileException(
          FileException.Reason.UNAVAILABLE,
          "cannot read "
              + key
              + " from "
              + String.join(", ", failures)
              + "; retry, or take the backup with --possibly-incomplete (complete=false)");
    }
  }

  /** Returns whether the content matches its hash. */
  private boolean copy(String peer, FileKey key, Pieces out) throws IOException {
    MessageDigest digest = Sha256.digest();
    long offset = 0;
    byte[] piece = peers.read(peer, key, offset).toCompletableFuture().join();
    while (piece.length > 0) {
      digest.update(piece);
      out.accept(key, offset, false, piece);
      offset += piece.length;
      piece = peers.read(peer, key, offset).toCompletableFuture().join();
    }
    boolean isIntact = Hex.format(digest.digest()).equals(key.hash());
    if (isIntact) {
      out.accept(key, offset, true, piece);
    }
    return isIntact;
  }
}
