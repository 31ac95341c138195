package dev.converge.node.history;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.platform.Sha256;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.FoldOptions;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.replica.EntityReplica;
import dev.converge.engine.sync.SyncLimits;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Json;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.wire.EventRecord;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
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
  private static final ReplicaId NOBODY = ReplicaId.of("replay");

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
    List<ReplicatedEvent<E>> events = new ArrayList<>(file.events().size());
    EventDecoder<E> decoder = new EventDecoder<>(type.type(), entity.schemaVersion());
    for (EventRecord record : file.events()) {
      events.add(decoder.event(record));
    }
    EntityReplica<S, E> replica =
        new EntityReplica<>(
            NOBODY,
            entity.model(),
            1,
            SyncLimits.events(1),
            new FoldOptions(file.type() + "/" + file.id(), false).withChecks());
    try {
      replica.load(events);
    } catch (IllegalStateException e) {
      throw new BadInputException(
          "the history has a gap; if its oldest events were compacted, they are in the"
              + " archive: "
              + e.getMessage());
    }
    JsonNode state = type.state(replica.state());
    List<Folded<E>> history = replica.history(0, Math.max(1, events.size())).events();
    return new Replay(
        events.size(),
        replica.vector().toString(),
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
