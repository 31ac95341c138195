package dev.converge.node.files;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.crdt.internal.Sha256;
import dev.converge.pekko.EntityKey;
import dev.converge.replica.PeerQuestions;
import dev.converge.replica.replication.PeerException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The requests for files between nodes, over the links that replicate entities. Each topic ends
 * with the version of its format. Thread-safe; only {@link #differingShards} blocks.
 */
final class PeerFiles {
  /** A key, and whether the peer should copy the file if it lacks it. Response: a boolean. */
  private static final String HAS = "files-has-1";

  /** A key and an offset. Response: the next bytes. */
  private static final String READ = "files-read-1";

  /** A shard, and the last entity of the previous page. Response: keys; none after the end. */
  private static final String LIST = "files-list-1";

  /** Nothing. Response: the number and the digest of each shard that has files. */
  private static final String SHARDS = "files-shards-1";

  /** Small enough not to delay other large responses on the same connection for long. */
  static final int PIECE_BYTES = 256 << 10;

  private static final Duration QUICK = Duration.ofSeconds(3);
  private static final Duration SLOW = Duration.ofSeconds(30);

  private final PeerQuestions questions;

  private interface Handler {
    byte[] answer(BinaryReader request) throws IOException;
  }

  PeerFiles(PeerQuestions questions) {
    this.questions = questions;
  }

  /** Answers the requests of peers, and passes the files that they offer to {@code onOffer}. */
  void serve(FileStore store, Executor executor, Consumer<FileKey> onOffer) {
    answer(
        HAS,
        executor,
        request -> {
          FileKey key = FileKey.read(request);
          boolean has = store.size(key).isPresent();
          if (request.readBoolean() && !has) {
            onOffer.accept(key);
          }
          return new BinaryWriter().writeBoolean(has).toByteArray();
        });
    answer(
        READ,
        executor,
        request -> {
          try (InputStream in = store.open(FileKey.read(request), request.readNatural())) {
            return in.readNBytes(PIECE_BYTES);
          }
        });
    answer(SHARDS, executor, _ -> digests(store));
    answer(
        LIST,
        executor,
        request ->
            page(store, request.readInt(FileStore.SHARDS - 1), EntityKey.of(request.readString())));
  }

  private static byte[] digests(FileStore store) throws IOException {
    BinaryWriter digests = new BinaryWriter();
    for (int shard = 0; shard < FileStore.SHARDS; shard++) {
      long digest = digest(store, shard);
      if (digest != 0) {
        digests.writeVarint(shard).writeLong(digest);
      }
    }
    return digests.toByteArray();
  }

  /** Returns the sum of the hashes of a shard's keys. */
  private static long digest(FileStore store, int shard) throws IOException {
    long sum = 0;
    for (EntityKey entity : store.entities(shard)) {
      for (String hash : store.list(entity).keySet()) {
        byte[] key = new FileKey(entity, hash).writeTo(new BinaryWriter()).toByteArray();
        sum += ByteBuffer.wrap(Sha256.digest().digest(key)).getLong();
      }
    }
    return sum;
  }

  private static byte[] page(FileStore store, int shard, EntityKey after) throws IOException {
    BinaryWriter page = new BinaryWriter();
    for (EntityKey entity : store.entities(shard)) {
      if (page.size() < PIECE_BYTES && entity.compareTo(after) > 0) {
        store.list(entity).keySet().forEach(hash -> new FileKey(entity, hash).writeTo(page));
      }
    }
    return page.toByteArray();
  }

  private void answer(String topic, Executor executor, Handler handler) {
    questions.answer(
        topic,
        request ->
            CompletableFuture.supplyAsync(
                () -> {
                  try {
                    return handler.answer(reader(request));
                  } catch (IOException e) {
                    throw new UncheckedIOException(e);
                  }
                },
                executor));
  }

  private static BinaryReader reader(byte[] bytes) {
    return new BinaryReader(bytes, DecodingLimits.INPUT_SIZE);
  }

  /** Returns the peers that can be asked now. */
  Set<String> reachable() {
    return questions.peers();
  }

  CompletionStage<Boolean> has(String peer, FileKey key, boolean isOffer) {
    byte[] request = key.writeTo(new BinaryWriter()).writeBoolean(isOffer).toByteArray();
    return questions.ask(peer, HAS, request, QUICK).thenApply(bytes -> reader(bytes).readBoolean());
  }

  CompletionStage<byte[]> read(String peer, FileKey key, long offset) {
    byte[] request = key.writeTo(new BinaryWriter()).writeVarint(offset).toByteArray();
    return questions.ask(peer, READ, request, SLOW);
  }

  /**
   * Returns the shards in which a peer may have files that {@code own} lacks. Blocks.
   *
   * @throws PeerException if the peer was lost meanwhile; asking again costs less than a full list
   */
  List<Integer> differingShards(String peer, FileStore own) throws InterruptedException {
    List<Integer> shards = new ArrayList<>();
    try {
      BinaryReader in =
          reader(questions.ask(peer, SHARDS, new byte[0], SLOW).toCompletableFuture().get());
      while (in.remaining() > 0) {
        int shard = in.readInt(FileStore.SHARDS - 1);
        if (in.readLong() != digest(own, shard)) {
          shards.add(shard);
        }
      }
      return shards;
    } catch (ExecutionException | IOException e) {
      if (e.getCause() instanceof PeerException failure && failure.isInterrupted()) {
        throw failure;
      }
      // A slow disk may not answer the request in time.
      return IntStream.range(0, FileStore.SHARDS).boxed().toList();
    }
  }

  /** Returns the hashes of the next entities of a shard, in order. */
  CompletionStage<Map<EntityKey, Set<String>>> list(String peer, int shard, EntityKey after) {
    byte[] request =
        new BinaryWriter().writeVarint(shard).writeString(after.toString()).toByteArray();
    return questions.ask(peer, LIST, request, SLOW).thenApply(PeerFiles::readPage);
  }

  private static Map<EntityKey, Set<String>> readPage(byte[] bytes) {
    Map<EntityKey, Set<String>> page = new LinkedHashMap<>();
    BinaryReader in = reader(bytes);
    while (in.remaining() > 0) {
      FileKey key = FileKey.read(in);
      page.computeIfAbsent(key.entity(), _ -> new LinkedHashSet<>()).add(key.hash());
    }
    return page;
  }
}
