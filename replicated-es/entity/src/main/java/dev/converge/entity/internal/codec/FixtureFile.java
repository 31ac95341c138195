package dev.converge.entity.internal.codec;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.entity.internal.types.EventRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The JSON file of a {@code TypeFixture}.
 *
 * @param format the version of this file format
 * @param steps in the total order
 */
public record FixtureFile(
    int format, String type, int revision, boolean keepsHistory, List<Step> steps) {
  public static final int FORMAT = 1;

  /**
   * An event as a node stores it.
   *
   * @param shown the event's {@code toString()}, for people
   * @param seen the vector of its context, as a session token
   * @param state the state after it, as in a snapshot; null if the type has none
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Step(
      String shown,
      String dot,
      long time,
      String seen,
      List<String> alsoSeen,
      @Nullable String request,
      Map<Integer, byte[]> fields,
      int schemaVersion,
      byte[] payload,
      byte @Nullable [] state) {

    public static Step of(
        ReplicatedEvent<?> event,
        String seen,
        int schemaVersion,
        byte[] payload,
        byte @Nullable [] state) {
      List<String> alsoSeen = new ArrayList<>();
      event.context().cloud().forEach(dot -> alsoSeen.add(dot.toString()));
      OriginId request = event.originId();
      return new Step(
          String.valueOf(event.payload()),
          event.dot().toString(),
          event.time().packed(),
          seen,
          alsoSeen,
          request == null ? null : request.value(),
          event.fields().values(),
          schemaVersion,
          payload,
          state);
    }

    /** Returns the event, with its payload as the present code reads it. */
    public <E> ReplicatedEvent<E> event(VersionVector seen, E read) {
      List<Dot> cloud = new ArrayList<>();
      alsoSeen.forEach(one -> cloud.add(Dot.parse(one)));
      CausalContext context = CausalContext.of(seen, cloud);
      byte[] hash = record(context, new byte[0]).contentHash().bytes();
      return record(context, hash).event(read);
    }

    private EventRecord record(CausalContext context, byte[] hash) {
      return new EventRecord(
          Dot.parse(dot),
          HybridTimestamp.ofPacked(time),
          context,
          schemaVersion,
          request,
          EventFields.of(fields),
          hash,
          payload);
    }
  }

  public void write(Path file) {
    try {
      Files.write(
          file, new ObjectMapper().writerWithDefaultPrettyPrinter().writeValueAsBytes(this));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write the fixture " + file, e);
    }
  }

  public static FixtureFile read(Path file) {
    try {
      FixtureFile read = new ObjectMapper().readValue(Files.readAllBytes(file), FixtureFile.class);
      if (read.format() != FORMAT) {
        throw new IOException(
            "unsupported format version " + read.format() + "; expected " + FORMAT);
      }
      return read;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the fixture " + file + ": " + e.getMessage(), e);
    }
  }
}
