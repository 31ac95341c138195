package dev.converge.replica.entity.repair;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.entity.internal.types.WireException;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.RepairReport;
import dev.converge.replica.entity.EntityRuntime;
import dev.converge.replica.journal.DamagedRowException;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.replication.PeerRequests;
import dev.converge.replica.wire.CborRecords;
import dev.converge.replica.wire.LogRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Replaces an entity's damaged rows with copies from peers, and serves copies to peers. */
final class DamagedRowRepair {
  private static final Logger LOG = Loggers.of(DamagedRowRepair.class);
  private static final String TOPIC = "row";
  private static final Duration LIMIT = Duration.ofSeconds(10);

  private final EntityRuntime runtime;

  /** A good copy of a damaged row, with the peer that had it. */
  private record Copy(LogRow row, String peer) {}

  DamagedRowRepair(EntityRuntime runtime) {
    this.runtime = runtime;
    runtime.parts().peers().handle(TOPIC, this::respond);
  }

  private CompletionStage<byte[]> respond(byte[] request) {
    return CompletableFuture.supplyAsync(
        () -> {
          RepairMessages.RowRequest row =
              CborRecords.read(request, RepairMessages.RowRequest.class);
          return CborRecords.write(
              RepairMessages.of(runtime.log().row(ReplicaId.parse(row.origin()), row.lsn())));
        },
        runtime.blocking());
  }

  CompletionStage<RepairReport> repair(EntityType<?, ?, ?> type, String id) {
    return CompletableFuture.supplyAsync(() -> now(type, id), runtime.blocking())
        .thenCompose(report ->
            report.isWhole()
                ? runtime.repaired(type.key(id)).thenApply(_ -> report)
                : CompletableFuture.completedFuture(report));
  }

  private RepairReport now(EntityType<?, ?, ?> type, String id) {
    List<Copy> copies = new ArrayList<>();
    List<String> lost = new ArrayList<>();
    try {
      runtime.stateReader().repairing(type.key(id));
      for (DamagedRowException damage : runtime.parts().rows().damaged(type.key(id))) {
        Copy copy = copy(damage);
        if (copy == null) {
          lost.add(damage.getMessage() + "; no reachable peer has a copy");
        } else {
          copies.add(copy);
        }
      }
      List<String> repaired = new ArrayList<>();
      if (lost.isEmpty()) {
        for (Copy copy : copies) {
          if (runtime.parts().rows().repair(copy.row())) {
            repaired.add(
                "row " + copy.row().lsn() + " of " + copy.row().origin() + " from " + copy.peer());
          }
        }
      }
      LOG.info("repair of {}: repaired {}, lost {}", type.key(id), repaired, lost);
      return new RepairReport(type.name(), id, count(type.key(id)), repaired, lost);
    } catch (JournalException | CompletionException e) {
      throw new EntityUnavailableException("the journal cannot be repaired: " + e.getMessage(), e);
    }
  }

  /** Counts an entity's rows, including damaged ones. */
  private long count(String key) {
    long count = 0;
    for (long position = 0; ; ) {
      try {
        List<LogRow> page = runtime.log().entityRows(key, position, 1_000);
        if (page.isEmpty()) {
          return count;
        }
        count += page.size();
        position = page.getLast().position();
      } catch (DamagedRowException e) {
        count++;
        position = e.position();
      }
    }
  }

  private @Nullable Copy copy(DamagedRowException damage) {
    ReplicaId origin = damage.origin().orElse(null);
    if (origin == null || damage.lsn() == 0) {
      return null;
    }
    PeerRequests peers = runtime.parts().peers();
    byte[] request =
        CborRecords.write(new RepairMessages.RowRequest(origin.toString(), damage.lsn()));
    for (String peer : peers.peers()) {
      try {
        byte[] response = peers.ask(peer, TOPIC, request, LIMIT).toCompletableFuture().join();
        LogRow row =
            RepairMessages.row(
                origin, damage.lsn(), CborRecords.read(response, RepairMessages.RowResponse.class));
        if (row != null) {
          return new Copy(row, peer);
        }
      } catch (CompletionException | WireException e) {
        LOG.info(
            "cannot get a copy from {} of row {} of {}: {}",
            peer,
            damage.lsn(),
            origin,
            e.toString());
      }
    }
    return null;
  }
}
