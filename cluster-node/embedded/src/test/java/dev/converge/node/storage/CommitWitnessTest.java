package dev.converge.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.journal.TableCommits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommitWitnessTest {
  private static final ReplicaId SELF = new ReplicaId("eu.3", 7);
  private static final ReplicaId PEER = new ReplicaId("us.3", 1);

  @TempDir Path directory;

  private static VersionVector held(long own, long peers) {
    return VersionVector.empty().with(SELF, own).with(PEER, peers);
  }

  private CommitWitness of(long incarnation) {
    return new CommitWitness(directory, new ReplicaId(SELF.name(), incarnation));
  }

  private Path file() {
    return directory.resolve("commits/eu.3.txt");
  }

  @Test
  void aJournalWithFewerRowsOfAnyLogHasLostCommits() {
    CommitWitness witness = of(7);
    witness.record(held(5, 5), null);
    witness.record(held(4, 5), null);

    assertThat(of(7).findLoss(held(5, 5), false)).isEmpty();
    assertThat(of(7).findLoss(held(6, 5), false)).isEmpty();
    assertThat(of(7).findLoss(held(4, 5), false)).contains(SELF);
    assertThat(of(7).findLoss(held(5, 4), false)).contains(SELF);
  }

  @Test
  void anEarlierIncarnationOrAnEmptyDatabaseIsALossButASuccessorOrARejoinIsNot() {
    of(7).record(held(5, 5), null);

    assertThat(of(6).findLoss(held(1, 1), false)).contains(SELF);
    assertThat(of(8).findLoss(VersionVector.empty(), false)).contains(SELF);
    assertThat(of(8).findLoss(VersionVector.empty(), true)).isEmpty();
    assertThat(of(8).findLoss(held(1, 1), false)).isEmpty();
  }

  @Test
  void formatVersionOneIsReadAndADamagedFileProvesNothing() throws IOException {
    of(7).record(held(5, 5), null);
    assertThat(file()).hasContent("1 7 AQIEZXUuMwcFBHVzLjMBBQ 0");

    for (String damaged : new String[] {"", "1 7 AQIEZX 0", "2 7 AQ 0", "1 x y z", "\u00e9"}) {
      Files.writeString(file(), damaged);
      assertThat(of(7).findLoss(held(1, 1), false)).isEmpty();
    }
  }

  @Test
  void aStoreThatOpensWithFewerCommitsIsReportedOnce() {
    of(7).record(held(5, 5), new TableCommits(0, () -> 9));
    CommitWitness next = of(7);
    assertThat(next.findLoss(held(5, 5), false)).isEmpty();

    assertThat(next.record(held(6, 5), null)).isFalse();
    assertThat(next.record(held(6, 5), new TableCommits(8, () -> 10))).isTrue();
    assertThat(next.record(held(6, 5), new TableCommits(8, () -> 10))).isFalse();
    CommitWitness last = of(7);
    assertThat(last.findLoss(held(6, 5), false)).isEmpty();
    assertThat(last.record(held(6, 5), new TableCommits(10, () -> 10))).isFalse();
  }

  @Test
  void aLossThatIsFoundWhileTheFileCannotBeWrittenIsReportedOnceItCan() throws IOException {
    of(7).record(held(5, 5), new TableCommits(0, () -> 9));
    CommitWitness next = of(7);
    assertThat(next.findLoss(held(5, 5), false)).isEmpty();
    TableCommits restored = new TableCommits(8, () -> 10);

    Files.delete(file());
    Files.createDirectory(file());
    assertThat(next.record(held(5, 5), restored)).isFalse();
    assertThat(next.record(held(5, 5), restored)).isFalse();

    Files.delete(file());
    assertThat(next.record(held(5, 5), restored)).isTrue();
    assertThat(next.record(held(5, 5), restored)).isFalse();
  }
}
