package dev.converge.replica.membership.frontier;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.Admission;
import dev.converge.engine.internal.membership.JoinRecord;
import dev.converge.engine.internal.membership.Lineage;
import dev.converge.engine.internal.membership.Roster;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.membership.codec.MembershipCodec;
import dev.converge.replica.membership.codec.VersionedReader;
import dev.converge.replica.membership.codec.VersionedWriter;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A summary of the non-event rows so far: the joins, and each replica's newest reopening and floor.
 * Single-threaded, mutable. Stored now and then, so that a start reads few rows.
 */
public final class LogSummary {
  private static final int FORMAT_VERSION = 1;
  private static final int WITH_REOPENINGS = 2;
  private static final int PAGE = 1_000;

  private long position;
  private final List<JoinRecord> joins = new ArrayList<>();
  private final Map<ReplicaId, JoinRecord> reopenings = new TreeMap<>();
  private final NavigableMap<ReplicaId, VersionVector> floors = new TreeMap<>();

  private Lineage lineage = Lineage.NONE;

  /** Reads the rows after {@link #position}; blocks on the database. */
  public void load(ReplicaLog log) {
    List<LogRow> rows;
    do {
      rows = log.marks(position, PAGE);
      rows.forEach(this::take);
    } while (rows.size() == PAGE);
  }

  /**
   * Adds a row.
   *
   * @return the join record in it, if it is one that was not known
   * @throws dev.converge.entity.internal.types.WireException if it is damaged
   */
  public @Nullable JoinRecord take(LogRow row) {
    position = Math.max(position, row.position());
    if (row.entry() instanceof LogEntry.Floor floor) {
      floors.merge(row.origin(), lineage.expand(floor.seen()), VersionVector::merge);
    } else if (row.entry() instanceof LogEntry.Join join) {
      JoinRecord record = MembershipCodec.joinRecord(join.encoded());
      if (MembershipCodec.isReopening(join.encoded())) {
        JoinRecord known = reopenings.get(record.joiner());
        if (known == null || known.change().epoch() < record.change().epoch()) {
          reopenings.put(record.joiner(), record);
          return record;
        }
      } else {
        JoinRecord known = recordOf(record.joiner());
        if (known == null || known.change().epoch() < record.change().epoch()) {
          // A second sponsor is named only if the first one's record lies in its tail.
          joins.remove(known);
          add(record);
          return known == null ? record : null;
        }
      }
    }
    return null;
  }

  private void add(JoinRecord record) {
    joins.add(record);
    lineage = lineage.with(record);
  }

  /** Returns the starts of the joiners, as a lineage that omits nothing. */
  public Lineage lineage() {
    return lineage;
  }

  private static JoinRecord holding(JoinRecord record, VersionVector rows) {
    return new JoinRecord(record.change(), record.time(), rows);
  }

  /** Returns the record that admits a replica; null if it has not arrived. O(joins). */
  public @Nullable JoinRecord recordOf(ReplicaId joiner) {
    for (JoinRecord join : joins) {
      if (join.joiner().equals(joiner)) {
        return join;
      }
    }
    return null;
  }

  /** Returns the newest record that reopens a replica's log; null if none has arrived. */
  public @Nullable JoinRecord reopeningOf(ReplicaId member) {
    return reopenings.get(member);
  }

  /** Returns whether a member's log is reopened, and the record of that has not arrived. */
  public boolean lacksReopening(ReplicaId member, Roster roster) {
    JoinRecord record = reopenings.get(member);
    return roster.reopenedIn(member) > (record == null ? 0 : record.change().epoch());
  }

  /** Returns each replica's newest {@link #reopeningOf}. */
  public Collection<JoinRecord> reopenings() {
    return reopenings.values();
  }

  /** Returns the join records in arrival order. */
  public List<JoinRecord> joins() {
    return joins;
  }

  /** Returns each replica's floor. */
  public Map<ReplicaId, VersionVector> floors() {
    return floors;
  }

  /**
   * Returns whether a later incarnation of a replica has written a floor row. It does that only
   * after it has recovered the replica's unreplicated writes.
   */
  public boolean hasFloorAfter(ReplicaId replica) {
    ReplicaId next = floors.higherKey(replica);
    return next != null && next.name().equals(replica.name());
  }

  /**
   * Returns the positions that all future events of a replica count as seen. A replica that has
   * joined follows its sponsor for the rows that it began with, as it cannot know their age.
   */
  public VersionVector floorOf(ReplicaId replica) {
    VersionVector floor = floors.getOrDefault(replica, VersionVector.empty());
    JoinRecord join = recordOf(replica);
    Admission admission = join == null ? null : join.change().admission();
    return join == null || admission == null
        ? floor
        : floor.merge(join.holds().meet(floorOf(admission.sponsor())));
  }

  /** Returns the journal position up to which rows are summarized. */
  public long position() {
    return position;
  }

  public byte[] encode() {
    return encode(Lineage.NONE);
  }

  /** Encodes the summary without the positions that a lineage omits. */
  public byte[] encode(Lineage omitting) {
    return VersionedWriter.write(
        reopenings.isEmpty() ? FORMAT_VERSION : WITH_REOPENINGS,
        out -> {
          out.number(position)
              .list(
                  joins,
                  (o, it) ->
                      MembershipCodec.writeJoin(o, holding(it, omitting.shorten(it.holds()))))
              .list(
                  floors.entrySet(),
                  (o, e) -> o.replica(e.getKey()).vector(omitting.shorten(e.getValue())));
          if (!reopenings.isEmpty()) {
            out.list(reopenings.values(), MembershipCodec::writeJoin);
          }
        });
  }

  public static LogSummary decode(byte[] bytes) {
    boolean hasReopenings = VersionedReader.hasVersion(bytes, WITH_REOPENINGS);
    return VersionedReader.read(
        "the join and floor records",
        hasReopenings ? WITH_REOPENINGS : FORMAT_VERSION,
        bytes,
        in -> {
          LogSummary summary = new LogSummary();
          summary.position = in.number();
          for (JoinRecord join : in.list(MembershipCodec::readJoin)) {
            summary.add(holding(join, summary.lineage.expand(join.holds())));
          }
          for (var e : in.list(i -> Map.entry(i.replica(), i.vector()))) {
            summary.floors.put(e.getKey(), summary.lineage.expand(e.getValue()));
          }
          if (hasReopenings) {
            in.list(MembershipCodec::readJoin)
                .forEach(it -> summary.reopenings.put(it.joiner(), it));
          }
          return summary;
        });
  }
}
