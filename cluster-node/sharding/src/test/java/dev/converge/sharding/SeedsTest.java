package dev.converge.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.config.internal.TimeFactor;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class SeedsTest {
  private static final String OWN = "eu-1";

  private final Seeds seeds = new Seeds(TimeFactor.NONE);

  /**
   * Chooses at a given second, while the registry has expired rows, and these members renew theirs.
   */
  private List<String> afterOutage(int second, String... members) {
    return seeds.choose(
        OWN,
        List.of(members),
        members.length == 0 ? 1 : 8 + second,
        Duration.ofSeconds(second).toNanos());
  }

  @Test
  void theFirstWorkerOfARegionFoundsItAtOnce() {
    assertThat(seeds.choose(OWN, List.of(), 0, 0)).containsExactly(OWN);
  }

  @Test
  void aWorkerFoundsAClusterOnlyAfterExpiredMembersHadTimeToReconnect() {
    assertThat(afterOutage(100)).isEmpty();
    assertThat(afterOutage(105)).isEmpty();
    assertThat(afterOutage(106)).containsExactly(OWN);
  }

  @Test
  void theTimeWithoutADatabaseDoesNotCount() {
    assertThat(afterOutage(0)).isEmpty();
    seeds.databaseFailed();

    assertThat(afterOutage(60)).isEmpty();
    assertThat(afterOutage(66)).containsExactly(OWN);
  }

  @Test
  void aMemberThatReconnectsIsJoinedAndRestartsTheWait() {
    assertThat(afterOutage(0)).isEmpty();

    assertThat(afterOutage(5, "eu-2")).containsExactly("eu-2");
    assertThat(afterOutage(20)).isEmpty();
  }

  @Test
  void aRowWithTheWorkersOwnAddressIsNoSeed() {
    assertThat(afterOutage(0, OWN)).isEmpty();
    assertThat(afterOutage(1, OWN, "eu-2")).containsExactly("eu-2");
  }

  @Test
  void onlyANewActorSystemContactsTheSameMembersAgain() {
    assertThat(afterOutage(0, "eu-2")).isEmpty();
    assertThat(afterOutage(1, "eu-2")).containsExactly("eu-2");
    assertThat(afterOutage(2, "eu-2")).isEmpty();

    seeds.systemReplaced();

    assertThat(afterOutage(3, "eu-2")).isEmpty();
    assertThat(afterOutage(4, "eu-2")).containsExactly("eu-2");
  }

  @Test
  void theMembersInACopyOfTheDatabaseAreNeverContacted() {
    for (int second = 0; second < 8; second++) {
      assertThat(seeds.choose(OWN, List.of("eu-2"), 8, Duration.ofSeconds(second).toNanos()))
          .isEmpty();
    }
    assertThat(afterOutage(8)).isEmpty();
    assertThat(afterOutage(14)).containsExactly(OWN);
  }
}
