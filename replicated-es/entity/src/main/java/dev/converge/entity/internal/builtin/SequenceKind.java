package dev.converge.entity.internal.builtin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.algebra.Crdt;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.sequence.Pending;
import dev.converge.crdt.sequence.SequenceParts;
import dev.converge.crdt.sequence.SequenceParts.Deletion;
import dev.converge.crdt.sequence.SequenceParts.Run;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The differences between texts and lists, and the JSON form of runs that both share.
 *
 * @param <S> the CRDT
 * @param <C> the content of a run
 */
abstract class SequenceKind<S extends Crdt<S>, C> {
  /** Numbers of ids stay exact in JavaScript. */
  private static final long MAX_NUMBER = 1L << 52;

  /** The name of the JSON field with content. */
  final String field;

  SequenceKind(String field) {
    this.field = field;
  }

  abstract S of(SequenceParts<C> parts);

  abstract SequenceParts<C> parts(S sequence);

  abstract S insert(S sequence, ReplicaId author, int index, C content);

  abstract S delete(S sequence, int index, int count);

  abstract Pending pending(S sequence);

  abstract C visible(S sequence);

  /** Returns the number of visible elements. O(1). */
  abstract int size(S sequence);

  abstract int length(C content);

  /** Measures a sequence for the limit of its size. */
  abstract long characters(S sequence);

  abstract C read(Fields fields);

  abstract JsonNode json(C content);

  abstract ObjectNode schema();

  /** Applies a delta. Its deletions may name its own runs, so they follow these. */
  final S merge(S sequence, SequenceDelta delta) {
    List<Deletion> deletions = new ArrayList<>();
    Fields ranges = Fields.of("'deletions'", delta.deletions());
    ranges.names().forEach(id -> deletions.add(new Deletion(id(id), count(ranges.positive(id)))));
    return sequence
        .merge(ofRuns(delta.runs()))
        .merge(of(new SequenceParts<>(List.of(), deletions)));
  }

  final S ofRuns(JsonNode json) {
    List<Run<C>> runs = new ArrayList<>();
    for (Map.Entry<String, JsonNode> entry : json.properties()) {
      Fields run = Fields.of("a run", entry.getValue());
      C content = run.has("deleted") ? null : read(run);
      runs.add(
          new Run<>(
              id(entry.getKey()),
              content == null ? count(run.positive("deleted")) : length(content),
              run.has("after") ? id(run.text("after")) : null,
              run.has("before") ? id(run.text("before")) : null,
              content));
      run.end();
    }
    return of(new SequenceParts<>(runs, List.of()));
  }

  /** Takes a sequence apart, be it a whole one or a delta. */
  final SequenceDelta delta(S sequence) {
    SequenceParts<C> parts = parts(sequence);
    ObjectNode runs = Json.object();
    for (Run<C> run : parts.runs()) {
      ObjectNode json = runs.putObject(run.first().toString());
      if (run.after() != null) {
        json.put("after", run.after().toString());
      }
      if (run.before() != null) {
        json.put("before", run.before().toString());
      }
      C content = run.content();
      if (content == null) {
        json.put("deleted", run.length());
      } else {
        json.set(field, json(content));
      }
    }
    ObjectNode deletions = Json.object();
    parts.deletions().forEach(range -> deletions.put(range.first().toString(), range.length()));
    return new SequenceDelta(runs, deletions);
  }

  static int count(BigInteger number) {
    if (number.bitLength() >= Integer.SIZE) {
      throw new BadInputException("a position or length must be at most " + Integer.MAX_VALUE);
    }
    return number.intValue();
  }

  private static Dot id(String text) {
    Dot id = Dot.parse(text);
    if (id.replica().incarnation() != 0 || id.sequence() > MAX_NUMBER) {
      throw new BadInputException(
          "an id must be an author name of [A-Za-z0-9._-], a colon and a number up"
              + " to 2^52, but was "
              + id);
    }
    return id;
  }
}
