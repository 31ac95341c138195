package dev.converge.pekko.entity;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.journal.ReplicaLog;
import java.util.Map;
import java.util.TreeMap;

/**
 * The position in each log up to which a node knows that hooks have run; a node that takes over its
 * data resumes there.
 */
public final class HookMarks {
  private HookMarks() {}

  /**
   * Reads the marks, {origin → LSN}, from the journal of a node that may be running. Blocks on the
   * database.
   */
  public static VersionVector of(ReplicaLog log) {
    Map<ReplicaId, Long> done = new TreeMap<>();
    log.state(Hooks.OF_OTHERS)
        .ifPresent(
            bytes ->
                PeerForms.read(bytes, PeerForms.HooksAnswer.class)
                    .done()
                    .forEach((origin, lsn) -> done.put(ReplicaId.parse(origin), lsn)));
    for (ReplicaId origin : log.held().entries().keySet()) {
      String state = origin.equals(log.self()) ? Hooks.STATE : Hooks.of(origin);
      Long own = OriginHooks.read(log.state(state));
      if (own != null) {
        done.merge(origin, own, Math::max);
      }
    }
    done.values().removeIf(lsn -> lsn < 1);
    return VersionVector.of(done);
  }

  /** Returns the named values to store in a new journal. */
  public static Map<String, byte[]> states(VersionVector done) {
    Map<String, Long> marks = new TreeMap<>();
    done.forEach((origin, lsn) -> marks.put(origin.toString(), lsn));
    return Map.of(Hooks.OF_OTHERS, PeerForms.write(new PeerForms.HooksAnswer(marks)));
  }
}
