package dev.converge.node.telemetry;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.replica.PeerQuestions;
import dev.converge.replica.threads.Daemon;
import dev.converge.replica.threads.Failures;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/**
 * The requests for cold files between the replicas of a partition. Each topic ends with the version
 * of its format; a release without it refuses the request. Thread-safe; blocks.
 */
final class ColdPeers {
  /** A device. Response: its manifest. */
  private static final String MANIFEST = "cold-manifest-1";

  /** A device, a file and an offset. Response: the next bytes. */
  private static final String READ = "cold-read-1";

  /** Small enough not to delay other large responses on the same connection for long. */
  private static final int PIECE_BYTES = 256 << 10;

  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final PeerQuestions questions;
  private final TelemetryTiers tiers;

  /** What runs a change of the files, unless it has no right to. */
  interface Changes {
    boolean make(Change change) throws IOException;
  }

  interface Change {
    boolean run() throws IOException;
  }

  private interface Handler {
    byte[] answer(ColdDirectory cold, BinaryReader request) throws IOException;
  }

  private record Offer(String peer, Manifest manifest) {}

  ColdPeers(PeerQuestions questions, TelemetryTiers tiers) {
    this.questions = questions;
    this.tiers = tiers;
    answer(MANIFEST, (cold, _) -> cold.manifest().encode());
    answer(
        READ,
        (cold, request) -> cold.read(request.readString(), request.readNatural(), PIECE_BYTES));
  }

  /** Starts a thread for each request, because the archiving thread may be waiting for the peer. */
  private void answer(String topic, Handler handler) {
    questions.answer(
        topic,
        bytes ->
            CompletableFuture.supplyAsync(
                () -> {
                  try {
                    BinaryReader request = new BinaryReader(bytes, DecodingLimits.INPUT_SIZE);
                    return handler.answer(tiers.cold(request.readString()), request);
                  } catch (IOException e) {
                    throw new CompletionException(e);
                  }
                },
                task -> Daemon.thread("cold-telemetry", task).start()));
  }

  /**
   * Replaces a device's files with those of a peer that lacks nothing. Complete copies of an
   * earlier attempt are kept.
   *
   * @return false if no reachable peer has such files
   * @throws IOException if one may have them, but they cannot be copied
   */
  boolean copy(String device, Changes changes) throws IOException {
    List<Offer> offers = new ArrayList<>();
    List<String> failures = new ArrayList<>();
    for (String peer : questions.peers()) {
      try {
        Manifest theirs = Manifest.decode(ask(peer, MANIFEST, request(device)));
        if (tiers.canTake(device, theirs)) {
          offers.add(new Offer(peer, theirs));
        }
      } catch (IOException | RuntimeException e) {
        failures.add(peer + " (" + e.getMessage() + ")");
      }
    }
    // Earlier releases did not record that readings were missing.
    offers.sort(Comparator.comparingLong(offer -> -offer.manifest().summary.count()));
    for (Offer offer : offers) {
      try {
        return copy(device, offer, changes);
      } catch (IOException e) {
        failures.add(offer.peer() + " (" + e.getMessage() + ")");
      }
    }
    if (!failures.isEmpty()) {
      throw new IOException(
          "cannot copy the cold telemetry of " + device + " from " + String.join(", ", failures));
    }
    return false;
  }

  private boolean copy(String device, Offer offer, Changes changes) throws IOException {
    ColdDirectory cold = tiers.cold(device);
    Change begin =
        () -> {
          cold.begin(new Manifest());
          return true;
        };
    if (!changes.make(begin)) {
      return false;
    }
    for (Manifest.ColdFile file : offer.manifest().files) {
      Manifest.ColdFile copy = ColdDirectory.asCopy(file);
      long offset = 0;
      boolean isMore = !cold.has(copy);
      while (isMore) {
        byte[] piece =
            ask(offer.peer(), READ, request(device).writeString(file.name()).writeVarint(offset));
        cold.receive(copy.name(), offset, piece);
        offset += piece.length;
        isMore = piece.length == PIECE_BYTES;
      }
      cold.seal(copy);
    }
    offer.manifest().files.replaceAll(ColdDirectory::asCopy);
    return changes.make(() -> tiers.take(device, offer.manifest()));
  }

  private static BinaryWriter request(String device) {
    return new BinaryWriter().writeString(device);
  }

  private byte[] ask(String peer, String topic, BinaryWriter request) throws IOException {
    try {
      return questions.ask(peer, topic, request.toByteArray(), LIMIT).toCompletableFuture().get();
    } catch (ExecutionException e) {
      throw new IOException(Failures.cause(e).getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the node is stopping", e);
    }
  }
}
