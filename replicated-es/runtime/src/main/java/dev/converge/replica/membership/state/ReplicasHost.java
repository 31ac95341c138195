package dev.converge.replica.membership.state;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.OriginId;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.membership.Replicas;
import dev.converge.replica.membership.suspension.Handover;
import dev.converge.replica.replication.LostWrite;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The operations that membership needs from its node. Called on the thread of the loop; nothing may
 * block.
 */
public interface ReplicasHost {
  /**
   * Replaces an ended incarnation, for which {@link Replicas} does nothing more. Stops everything
   * that uses the database, sets it aside, creates an empty one with a new incarnation, and
   * restarts with the old one among the former databases. It is called again after a crash in
   * between. A database that has a {@linkplain Replicas#successor successor} is kept, under that
   * id.
   */
  void comeBack();

  /** Returns an incarnation number that this node's name has never had. */
  long newIncarnation();

  /**
   * Creates an empty journal for a {@link Handover}, beside the present one and in place of an
   * earlier such journal.
   */
  CompletionStage<ReplicaLog> newJournal(ReplicaId successor);

  /** Signals that an import replaced all stored data, so entities must reload. */
  void imported();

  /**
   * Signals that the peers have all of a former incarnation's data, so its database may be deleted.
   */
  void formerRecovered(ReplicaId former);

  /** Returns the dots of an entity that are stored here. */
  CompletionStage<VersionVector> dots(String key);

  /**
   * Writes an event of a former incarnation as a local event, unless one with that origin id
   * exists. It has the payload and schema version of {@code former}, and a new time.
   *
   * @param seen see {@link LostWrite#seen}
   * @return its new dot; fails if it could not be stored, and is then retried
   */
  CompletionStage<Dot> recover(
      String key, EventRecord former, OriginId origin, @Nullable CausalContext seen);

  /**
   * Writes the parts of a lost batch as one local batch, unless it exists. Erased parts are
   * omitted.
   *
   * @return the new dots by entity; fails if they could not be stored, and is then retried
   */
  CompletionStage<Map<String, List<Dot>>> recover(List<LostWrite> batch);

  /** Returns what the lost writes of an entity wait for. */
  default LostWrite.Dependence dependenceOf(String key) {
    return LostWrite.Dependence.ORDER_AND_BATCH;
  }
}
