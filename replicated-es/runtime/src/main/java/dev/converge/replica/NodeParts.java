package dev.converge.replica;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.pekko.NodeClock;
import dev.converge.replica.entity.EntityEnvironment;
import dev.converge.replica.feed.rows.FinalRows;
import dev.converge.replica.journal.DamagedRowException;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.journal.history.TimeSpan;
import dev.converge.replica.replication.ReplicaState;
import dev.converge.replica.snapshot.CheckpointStore;
import dev.converge.replica.trace.WriteTraces;
import dev.converge.replica.wire.LogRow;
import java.util.List;
import java.util.SortedMap;

/**
 * The components of a node that its entities depend on.
 *
 * @param log the journal
 * @param checkpoints the store of entity snapshots
 * @param rows additional journal queries
 * @param replicas the replication progress of each replica
 * @param peers requests to other nodes
 * @param clock the node's clock
 * @param traces the tracing spans of writes
 */
public record NodeParts(
    ReplicaLog log,
    CheckpointStore checkpoints,
    Rows rows,
    ReplicaState replicas,
    PeerQuestions peers,
    NodeClock clock,
    WriteTraces traces)
    implements EntityEnvironment {

  /** Creates the components without tracing. */
  public NodeParts(
      ReplicaLog log,
      CheckpointStore checkpoints,
      Rows rows,
      ReplicaState replicas,
      PeerQuestions peers,
      NodeClock clock) {
    this(log, checkpoints, rows, replicas, peers, clock, WriteTraces.OFF);
  }

  /** Journal queries other than log reads. Blocks on the database. */
  public interface Rows extends FinalRows.Holes, EntityEnvironment.Rows {
    @Override
    List<String> keys(String prefix, String after, int limit);

    @Override
    List<DamagedRowException> damaged(String key);

    /**
     * Replaces a damaged row with an intact copy.
     *
     * @return false if the row is not damaged
     * @throws dev.converge.replica.journal.JournalException if the copy does not match the original
     *     row
     */
    @Override
    boolean repair(LogRow copy);

    /** Returns the queries backed by a database. */
    static Rows in(JournalDatabase database) {
      return new Rows() {
        @Override
        public List<String> keys(String prefix, String after, int limit) {
          return database.persistenceIds(prefix, after, limit);
        }

        @Override
        public List<DamagedRowException> damaged(String key) {
          return database.damaged(key);
        }

        @Override
        public boolean repair(LogRow copy) {
          return database.repair(copy);
        }

        @Override
        public SortedMap<Long, TimeSpan> spans(ReplicaId origin, long from, long to, int stretch) {
          return database.spans(origin, from, to, stretch);
        }

        @Override
        public long firstFullLsn(ReplicaId origin) {
          return database.firstFullLsn(origin);
        }

        @Override
        public long count(ReplicaId origin, long after, long before) {
          return database.count(origin, after, before);
        }
      };
    }
  }

  /** Returns a copy that traces writes. */
  public NodeParts with(WriteTraces spans) {
    return new NodeParts(log, checkpoints, rows, replicas, peers, clock, spans);
  }

  /** Returns the components of a node that uses {@code database}. */
  public static NodeParts on(
      JournalDatabase database, ReplicaState replicas, PeerQuestions peers, NodeClock clock) {
    return new NodeParts(
        database, CheckpointStore.in(database), Rows.in(database), replicas, peers, clock);
  }
}
