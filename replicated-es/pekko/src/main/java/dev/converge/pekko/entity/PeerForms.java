package dev.converge.pekko.entity;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.SessionToken;
import dev.converge.pekko.StateHash;
import dev.converge.pekko.wire.LogEntry;
import dev.converge.pekko.wire.LogRow;
import dev.converge.pekko.wire.WireException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Questions to peers about entities, and the answers, as CBOR. Fields that are not known are passed
 * over, so that newer nodes may say more; anything else unexpected is a {@link WireException}.
 */
final class PeerForms {
  private static final ObjectMapper MAPPER =
      CBORMapper.builder()
          .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .build();

  private static final ObjectReader STORED_CONFLICTS =
      MAPPER
          .readerFor(Conflicts.class)
          .without(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES);

  private static final ObjectReader HOOK_REPORT =
      MAPPER
          .readerFor(HookLedger.Report.class)
          .without(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES);

  private PeerForms() {}

  record RowQuestion(String origin, long lsn) {}

  @SuppressWarnings("ArrayRecordComponent") // read once
  record RowAnswer(@Nullable String after, @Nullable String key, byte @Nullable [] event) {}

  record HashQuestion(String key) {}

  @SuppressWarnings("ArrayRecordComponent") // read once
  record HashAnswer(@Nullable String version, byte @Nullable [] hash, int codecVersion) {}

  /**
   * Stored, not sent.
   *
   * @param scanned up to where the logs were looked at
   * @param keys the entities with conflicts
   * @param notLoaded those of which that is not known yet; the first release does not say
   */
  record Conflicts(String scanned, List<String> keys, List<String> notLoaded) {
    Conflicts(String scanned, List<String> keys, @Nullable List<String> notLoaded) {
      this.scanned = scanned;
      this.keys = keys;
      this.notLoaded = notLoaded == null ? List.of() : notLoaded;
    }
  }

  static byte[] write(Object form) {
    try {
      return MAPPER.writeValueAsBytes(form);
    } catch (IOException e) {
      throw new WireException("cannot encode " + form + ": " + e.getMessage(), e);
    }
  }

  /** Reads what is stored of conflicts. */
  static Conflicts conflicts(byte[] bytes) {
    return read(bytes, Conflicts.class, STORED_CONFLICTS);
  }

  /** Reads a report on hooks, of this release or an earlier one. */
  static HookLedger.Report hookReport(byte[] bytes) {
    return read(bytes, HookLedger.Report.class, HOOK_REPORT);
  }

  /** Reads the progress of hooks in a backup, with or without reactions. */
  static HookMarks.Backup hookBackup(byte[] bytes) {
    return read(bytes, HookMarks.Backup.class, HOOK_REPORT.forType(HookMarks.Backup.class));
  }

  static <T> T read(byte[] bytes, Class<T> form) {
    return read(bytes, form, MAPPER.readerFor(form));
  }

  private static <T> T read(byte[] bytes, Class<T> form, ObjectReader reader) {
    try {
      T read = reader.readValue(bytes);
      if (read == null) {
        throw new WireException("null is not a valid " + form.getSimpleName(), null);
      }
      return read;
    } catch (IOException e) {
      throw new WireException("cannot decode " + form.getSimpleName() + ": " + e.getMessage(), e);
    }
  }

  /** Returns a vector as text; equal vectors have equal texts. */
  static String vector(VersionVector vector) {
    return SessionToken.of(vector).text();
  }

  static VersionVector vector(String text) {
    try {
      return SessionToken.parse(text).positions();
    } catch (IllegalArgumentException e) {
      throw new WireException("invalid version vector: " + e.getMessage(), e);
    }
  }

  static RowAnswer of(Optional<LogRow> row) {
    return row.isPresent() && row.get().entry() instanceof LogEntry.Event event
        ? new RowAnswer(vector(row.get().after()), event.key(), event.encoded())
        : new RowAnswer(null, null, null);
  }

  /** Returns the row, or null if the peer does not have it. */
  static @Nullable LogRow row(ReplicaId origin, long lsn, RowAnswer answer) {
    return answer.key() == null || answer.event() == null || answer.after() == null
        ? null
        : new LogRow(
            origin,
            lsn,
            vector(answer.after()),
            new LogEntry.Event(answer.key(), answer.event()),
            0);
  }

  static HashAnswer of(@Nullable StateHash hash) {
    return hash == null
        ? new HashAnswer(null, null, 0)
        : new HashAnswer(vector(hash.version()), hash.hash(), hash.codecVersion());
  }

  static @Nullable StateHash hash(HashAnswer answer) {
    return answer.version() == null || answer.hash() == null
        ? null
        : new StateHash(vector(answer.version()), answer.hash(), answer.codecVersion());
  }
}
