package dev.converge.node.http.entity;

import dev.converge.node.history.HistoryFile;
import dev.converge.node.http.message.Body;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.message.MediaTypes;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Serves {@code GET /v1/entities/{type}/{id}/export}: all journal events of an entity in the format
 * of {@link HistoryFile}. They are read page by page, as fast as the client reads, so events that
 * are committed meanwhile are included.
 */
final class HistoryExport {
  private static final int PAGE = 500;

  /** The source of an entity's rows; see {@code ReplicaLog}. Blocks on the database. */
  interface Rows {
    List<LogRow> entityRows(String key, long afterPosition, int maxRows);
  }

  private final Function<String, Rows> rowsById;
  private final Executor blocking;

  /**
   * Creates the export.
   *
   * @param rowsById returns the journal of an entity. An export keeps to one journal, because
   *     positions are not valid in a partition that reopens with a new database
   */
  HistoryExport(Function<String, Rows> rowsById, Executor blocking) {
    this.rowsById = rowsById;
    this.blocking = blocking;
  }

  /**
   * The progress of an export.
   *
   * @param position of the last row
   * @param events how many
   * @param isOver whether the last line has been sent too
   */
  private record Sent(long position, long events, boolean isOver) {}

  /**
   * Streams an entity's history. A failure on the first page becomes a problem response; a later
   * one ends the stream.
   */
  CompletionStage<HttpResponse> of(String type, String id, String key) {
    Rows rows = rowsById.apply(id);
    return page(rows, key, 0)
        .thenApply(first -> {
          Source<ByteString, NotUsed> lines =
              Source.single(ByteString.fromArray(HistoryFile.firstLine(type, id)))
                  .concat(
                      Source.unfoldAsync(
                          new Sent(0, 0, false), sent -> next(rows, key, sent, first)));
          return HttpResponse.create().withBody(Body.chunked(MediaTypes.NDJSON, lines));
        });
  }

  private CompletionStage<List<LogRow>> page(Rows rows, String key, long after) {
    return CompletableFuture.supplyAsync(() -> rows.entityRows(key, after, PAGE), blocking);
  }

  private CompletionStage<Optional<Pair<Sent, ByteString>>> next(
      Rows rows, String key, Sent sent, List<LogRow> first) {
    if (sent.isOver()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    CompletionStage<List<LogRow>> page =
        sent.position() == 0
            ? CompletableFuture.completedFuture(first)
            : page(rows, key, sent.position());
    return page.thenApply(them -> Optional.of(lines(sent, them)));
  }

  private static Pair<Sent, ByteString> lines(Sent sent, List<LogRow> page) {
    if (page.isEmpty()) {
      return new Pair<>(
          new Sent(sent.position(), sent.events(), true),
          ByteString.fromArray(HistoryFile.lastLine(sent.events())));
    }
    ByteString lines = ByteString.emptyByteString();
    long events = sent.events();
    for (LogRow row : page) {
      if (row.entry() instanceof LogEntry.Event event) {
        lines = lines.concat(ByteString.fromArray(HistoryFile.eventLine(event.encoded())));
        events++;
      }
    }
    return new Pair<>(new Sent(page.getLast().position(), events, false), lines);
  }
}
