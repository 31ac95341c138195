package dev.converge.node.cli.transfer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Json;
import dev.converge.node.security.AtomicFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** The file that records how far an import has come. It is replaced atomically after each batch. */
record ProgressFile(Path path) {
  static final int VERSION = 1;

  /** The field whose absence means that the import may have run with {@code --read-as 0.4.0}. */
  private static final String STANDARD_READING = "standardReading";

  private static final int MAX_BYTES = 1 << 20;

  /**
   * The state after a batch.
   *
   * @param fingerprint see {@link Survey#fingerprint}
   * @param batches the number of completed batches
   * @param rejected the number of rejected rows
   * @param rejectsBytes the length of the rejects file
   * @param context the context token of the latest committed commands, or an empty string
   */
  record Progress(
      String fingerprint,
      long batches,
      long rejected,
      long rejectsBytes,
      String context,
      boolean isFinished,
      RowCounts counts) {}

  /** Returns the recorded progress, or null if there is no file. */
  @Nullable Progress read() throws IOException {
    if (!Files.exists(path)) {
      return null;
    }
    JsonNode json = json();
    if (json.path("version").asInt() != VERSION || !json.path("fingerprint").isTextual()) {
      throw new TransferException(
          (path + " is not a progress file of this release. Delete it to start from the first row,")
              + " or name another file with --progress.");
    }
    return new Progress(
        json.path("fingerprint").asText(),
        json.path("batches").asLong(),
        json.path("rejected").asLong(),
        json.path("rejectsBytes").asLong(),
        json.path("context").asText(),
        json.path("finished").asBoolean(),
        RowCounts.of(json.path("rows")));
  }

  /** Returns whether the file's import is known to have read the rows as this release does. */
  boolean hasStandardReading() throws IOException {
    return json().path(STANDARD_READING).asBoolean();
  }

  private JsonNode json() throws IOException {
    try (InputStream in = Files.newInputStream(path)) {
      return Json.read(in.readNBytes(MAX_BYTES));
    } catch (BadInputException e) {
      return Json.object();
    }
  }

  /** Returns the time since the last batch. */
  Duration age() throws IOException {
    return Duration.between(Files.getLastModifiedTime(path).toInstant(), Instant.now());
  }

  void write(Progress progress) {
    ObjectNode json =
        Json.object()
            .put("version", VERSION)
            .put("fingerprint", progress.fingerprint())
            .put("batches", progress.batches())
            .put("rejected", progress.rejected())
            .put("rejectsBytes", progress.rejectsBytes())
            .put("context", progress.context())
            .put("finished", progress.isFinished())
            .put(STANDARD_READING, true);
    if (progress.counts().total() > 0) {
      json.set("rows", progress.counts().json());
    }
    try {
      AtomicFiles.writeAsNew(path, Json.write(json), true);
    } catch (IOException e) {
      throw new TransferException(
          "Cannot write " + path + " (" + e + "). Name a writable file with --progress.", e);
    }
  }

  void delete() throws IOException {
    Files.deleteIfExists(path);
  }
}
