package dev.converge.replica.membership.loss;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.lifecycle.ReplicaHome;
import dev.converge.replica.membership.join.RestoredSet;
import dev.converge.replica.membership.join.StoredFormatVersion;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StoredFormatVersionTest {
  private static final HexFormat HEX = HexFormat.of();

  /** Version 6 without reports of members, as every release decodes it. */
  private static final String SIX = "9f010600ff";

  private static final String SEVEN = "9f010700ff";

  private final AtomicLong incarnations = new AtomicLong();

  @TempDir private Path folder;

  private ReplicaHome open() {
    return ReplicaHome.open(folder, "a", false, incarnations::incrementAndGet);
  }

  private JournalDatabase journal() {
    return JournalDatabase.open(folder, "a", incarnations::incrementAndGet);
  }

  private void put(String name, byte[] value) {
    try (JournalDatabase journal = journal()) {
      journal.putState(name, value).toCompletableFuture().join();
    }
  }

  private void endIncarnation() {
    put(LostEventRecovery.OVER, LostEventRecovery.over(0));
  }

  private static String versionIn(JournalDatabase journal) {
    return HEX.formatHex(journal.state(StoredFormatVersion.STATE).orElseThrow());
  }

  @Test
  void aNewJournalHasTheVersionBeforeAnythingCanWriteToIt() {
    try (ReplicaHome home = open()) {
      assertThat(versionIn(home.database())).isEqualTo(SIX);
    }
  }

  /** The second value has the report that member b~1 writes 2 and reads 6. */
  @ParameterizedTest
  @ValueSource(strings = {"9f010100ff", "9f0102016162010206ff", "9f010500ff"})
  void aLowerVersionIsRaised(String stored) {
    put(StoredFormatVersion.STATE, HEX.parseHex(stored));
    open().close();
    try (JournalDatabase journal = journal()) {
      assertThat(versionIn(journal)).isEqualTo(SIX);
    }
  }

  @Test
  void theEmptyJournalOfTheNextIncarnationHasTheVersion() {
    endIncarnation();
    try (ReplicaHome home = open()) {
      assertThat(home.attics()).hasSize(1);
      assertThat(versionIn(home.database())).isEqualTo(SIX);
    }
  }

  @Test
  void aHigherVersionStopsTheStartBeforeTheJournalIsChanged() {
    put(StoredFormatVersion.STATE, HEX.parseHex(SEVEN));
    endIncarnation();

    assertThatThrownBy(this::open)
        .isInstanceOf(JournalException.class)
        .hasMessageContainingAll("format version 7", "up to 6", "start the newer release again");

    try (JournalDatabase journal = journal()) {
      assertThat(versionIn(journal)).isEqualTo(SEVEN);
    }
  }

  @Test
  void theListOfOlderNodesIsCleared() {
    put(StoredFormatVersion.OLDER_NODES, "b\nc".getBytes(UTF_8));
    try (ReplicaHome home = open()) {
      assertThat(home.database().state(StoredFormatVersion.OLDER_NODES).orElseThrow()).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"2, " + SIX, "7, " + SEVEN})
  void aRestoreNeverLowersTheVersion(int ofBackup, String restored) {
    var states = new RestoredSet().states(new ReplicaId("a", 1), VersionVector.empty(), ofBackup);
    assertThat(HEX.formatHex(states.get(StoredFormatVersion.STATE))).isEqualTo(restored);
  }
}
