package dev.converge.replica.membership.suspension;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.Ballot;
import dev.converge.engine.internal.membership.Change;
import dev.converge.engine.internal.membership.EpochChange;
import dev.converge.engine.internal.membership.EpochHistory;
import dev.converge.engine.internal.membership.Membership;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.engine.internal.membership.Roster;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.lifecycle.ReplicaHome;
import dev.converge.replica.membership.codec.MembershipCodec;
import dev.converge.replica.membership.state.Epochs;
import dev.converge.replica.wire.LogEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The change of a suspended member's databases, with a crash before each step. */
class HandoverTest {
  private static final ReplicaId FORMER = new ReplicaId("a", 1);
  private static final ReplicaId SUCCESSOR = new ReplicaId("a", 2);
  private static final ReplicaId PEER = ReplicaId.of("b");
  private static final Ballot BALLOT = new Ballot(7, PEER);

  @TempDir Path folder;

  private ReplicaHome open() {
    return ReplicaHome.open(folder, "a", false, FORMER::incarnation);
  }

  private void decide(boolean hasTail, boolean isToCopy) {
    VersionVector none = VersionVector.empty();
    ReplicaSet first = ReplicaSet.first(List.of(FORMER, PEER, ReplicaId.of("c")));
    EpochChange change = Roster.decision(1, Change.suspend(List.of(FORMER)), none);
    var membership =
        new Membership.Durable(
            FORMER, first, EpochHistory.of(List.of(change)), none, BALLOT, null, new TreeSet<>());
    try (ReplicaHome home = open()) {
      ReplicaLog log = home.database();
      log.putState(Epochs.STATE, MembershipCodec.durable(membership));
      log.putState("reactions", new byte[] {42});
      if (hasTail) {
        log.append((watermark, held) -> new LogEntry.Floor(none));
      }
      log.putState(
              Handover.STATE,
              new Handover(
                      SUCCESSOR,
                      isToCopy ? Handover.Way.COPY : Handover.Way.SAME_JOURNAL,
                      SUCCESSOR,
                      0)
                  .encode())
          .toCompletableFuture()
          .join();
    }
  }

  private void copy() {
    JournalDatabase.open(folder.resolve("next-journal"), "a", SUCCESSOR::incarnation).close();
  }

  private void assertOpensAs(ReplicaId self, ReplicaId... formers) {
    try (ReplicaHome home = open()) {
      ReplicaLog log = home.database();
      assertThat(log.self()).isEqualTo(self);
      assertThat(home.attics()).extracting(ReplicaLog::self).containsExactly(formers);
      assertThat(MembershipCodec.durable(log.state(Epochs.STATE).orElseThrow()).promised())
          .isEqualTo(BALLOT);
      assertThat(log.state("reactions").orElseThrow()).containsExactly(42);
      assertThat(Handover.awaitsAdmission(log)).isEqualTo(self.equals(SUCCESSOR));
    }
    assertThat(folder.resolve("next-journal")).doesNotExist();
  }

  @Test
  void aSuccessorInheritsTheJournalAndTheVote() {
    decide(false, false);
    assertOpensAs(SUCCESSOR);
  }

  @Test
  void aWriteThatCommitsAfterTheDecisionCancelsIt() {
    decide(true, false);
    assertOpensAs(FORMER);
  }

  @Test
  void aMissingCopyCancelsIt() {
    decide(true, true);
    assertOpensAs(FORMER);
  }

  @Test
  void aCrashBeforeTheOldJournalHasMovedCancelsIt() throws IOException {
    decide(true, true);
    copy();
    Files.move(
        folder.resolve("next-journal/journal.db"), folder.resolve("next-journal/ready-journal.db"));
    assertOpensAs(FORMER);
  }

  @Test
  void aCrashAfterTheOldJournalHasMovedCompletesIt() throws IOException {
    decide(true, true);
    copy();
    assertOpensAs(SUCCESSOR, FORMER);
    Files.move(
        folder.resolve("journal.db"),
        Files.createDirectory(folder.resolve("next-journal")).resolve("ready-journal.db"));
    assertOpensAs(SUCCESSOR, FORMER);
  }
}
