package dev.converge.node.history;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.internal.Sha256;
import dev.converge.engine.fold.Folded;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Json;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.replica.replay.HistoryException;
import dev.converge.replica.replay.Replay.Outcome;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;

/**
 * The result of folding an exported history from its beginning. Every call of the entity's code is
 * made twice, to find code that does not answer the same for the same. Pure.
 *
 * @param events how many
 * @param version the events in the state, in words
 * @param state the state, in its JSON form
 * @param decided how many events were not simply applied
 * @param hash SHA-256 in hexadecimal, over state, order and decisions: equal for equal sets of
 *     events under equal code, wherever they are folded
 */
public record Replay(long events, String version, JsonNode state, long decided, String hash) {
  /**
   * Folds a history.
   *
   * @param type the type that the file names
   * @throws BadInputException if the history has holes, contradicts its hashes, or is of a newer
   *     schema
   * @throws dev.converge.engine.fold.FoldException if the entity's code fails, or answers
   *     differently for the same
   */
  public static <C, E, S> Replay of(HistoryFile file, HostedType<C, E, S> type) {
    ReplicatedEntity<C, E, S> entity = type.type().factory().apply(file.id());
    EventDecoder<E> decoder = new EventDecoder<>(type.type(), entity.schemaVersion());
    CausalContext held = CausalContext.empty();
    for (EventRecord record : file.events()) {
      decoder.requireKnownSchema(record);
      held = held.with(record.dot());
    }
    Outcome<S, E> outcome;
    try {
      outcome =
          new dev.converge.replica.replay.Replay<S, E>(
                  entity.model(),
                  (schema, payload) -> decoder.decode(payload, schema),
                  result -> Json.write(type.state(result)))
              .runChecked(file.history());
    } catch (HistoryException | IllegalArgumentException e) {
      throw new BadInputException(String.valueOf(e.getMessage()));
    }
    JsonNode state = type.state(outcome.state());
    List<Folded<E>> history = outcome.folded();
    return new Replay(
        outcome.events(),
        held.vector().toString(),
        state,
        history.stream().filter(folded -> folded.decision().why().isPresent()).count(),
        hash(state, history));
  }

  private static String hash(JsonNode state, List<? extends Folded<?>> history) {
    MessageDigest digest = Sha256.digest();
    digest.update(Json.write(state));
    for (Folded<?> folded : history) {
      String line =
          "\n"
              + folded.dot()
              + " "
              + folded.decision().getClass().getSimpleName()
              + " "
              + folded.decision().why().orElse("");
      digest.update(line.getBytes(StandardCharsets.UTF_8));
    }
    return HexFormat.of().formatHex(digest.digest());
  }
}
