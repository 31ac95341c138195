package dev.converge.node.http.admin;

import dev.converge.node.backup.NodeBackup;
import dev.converge.node.backup.RegionBackup;
import dev.converge.node.http.Access;
import dev.converge.node.http.Call;
import dev.converge.node.http.Problem;
import dev.converge.node.http.Router;
import dev.converge.node.http.message.Body;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.message.MediaTypes;
import dev.converge.replica.Partition;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.Daemon;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.StreamConverters;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;

/**
 * Serves {@code GET /v1/backup}: all data of the node in the format of {@link NodeBackup}, streamed
 * as fast as the client reads. Unless {@code complete=false}, the node first catches up with its
 * reachable peers. A partition that is closed or still joining gives 503.
 */
final class BackupRoutes {
  private static final Logger LOG = Loggers.of(BackupRoutes.class);

  /** Shorter than the time for which the journal defers compaction for a full read. */
  private static final Duration WRITE_TIMEOUT = Duration.ofMinutes(2);

  /** The number of chunks of {@link #PIECE_BYTES} buffered for the client. */
  private static final int PIECES = 4;

  private static final int PIECE_BYTES = 256 << 10;

  private final NodeBackup backup;
  private final Preparer preparer;

  private interface Preparer {
    CompletionStage<NodeBackup.Prepared> prepare(boolean isComplete, Duration limit);
  }

  private BackupRoutes(NodeBackup backup, Preparer preparer) {
    this.backup = backup;
    this.preparer = preparer;
  }

  static BackupRoutes local(NodeBackup backup, ReplicaHost replicas) {
    return new BackupRoutes(
        backup, (isComplete, limit) -> prepareNode(backup, replicas, isComplete, limit));
  }

  static BackupRoutes inRegion(NodeBackup backup, RegionBackup region) {
    return new BackupRoutes(backup, region::prepare);
  }

  void addTo(Router router) {
    router.add("GET", "/v1/backup", Access.OPERATE, this::get);
  }

  private CompletionStage<HttpResponse> get(Call call) {
    call.onlyQuery("complete", "timeout");
    boolean isComplete =
        switch (call.query("complete", "true")) {
          case "true" -> true;
          case "false" -> false;
          default ->
              throw Problem.badParameter(
                  "complete", "query parameter 'complete' must be true or false");
        };
    Duration limit = call.duration("timeout", Duration.ofSeconds(30));
    if (backup.isUnderWay()) {
      throw Problem.tooMany("a backup of this node is already in progress");
    }
    return preparer
        .prepare(isComplete, limit)
        .thenApply(prepared ->
            HttpResponse.create()
                .withBody(Body.chunked(MediaTypes.OCTET_STREAM, written(prepared))));
  }

  private static CompletionStage<NodeBackup.Prepared> prepareNode(
      NodeBackup backup, ReplicaHost replicas, boolean isComplete, Duration limit) {
    // Selected first, so that the checks below are of these instances or fail.
    List<Partition> partitions = backup.select();
    return replicas
        .status()
        .thenCompose(status -> {
          if (status.phase().equals("joining")
              || partitions.stream().anyMatch(NodeBackup::isRecovering)) {
            throw Problem.unavailable(
                "this node is still joining and does not have all data yet; retry later or"
                    + " back up another node");
          }
          return isComplete
              ? replicas.catchUp(limit).thenApply(_ -> status)
              : CompletableFuture.completedFuture(status);
        })
        .thenApply(_ -> {
          backup.requireOpen(partitions);
          return out -> backup.write(partitions, isComplete, out);
        });
  }

  private static Source<ByteString, ?> written(NodeBackup.Prepared prepared) {
    return StreamConverters.asOutputStream(WRITE_TIMEOUT)
        .addAttributes(Attributes.inputBuffer(PIECES, PIECES))
        .mapMaterializedValue(out -> {
          Daemon.thread("backup", () -> write(prepared, out)).start();
          return out;
        });
  }

  private static void write(NodeBackup.Prepared prepared, OutputStream out) {
    try (OutputStream pieces = new BufferedOutputStream(out, PIECE_BYTES)) {
      prepared.write(pieces);
    } catch (IOException e) {
      LOG.debug("the client stopped reading the backup", e);
    } catch (JournalException e) {
      LOG.warn("backup failed before its first byte", e);
    }
  }
}
