package dev.converge.node.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TimesTest {
  private static final ZoneId OSLO = ZoneId.of("Europe/Oslo");
  private static final LocalTime NIGHT = LocalTime.of(2, 30);

  private static List<String> following(Times times, String after, int count) {
    return Stream.iterate(times.next(Instant.parse(after)), times::next)
        .limit(count)
        .map(Instant::toString)
        .toList();
  }

  @Test
  void aSkippedTimeOccursLaterByTheGapAndOnlyOnceIfThatIsListedToo() {
    assertThat(following(Times.daily(OSLO, NIGHT), "2027-03-27T00:00:00Z", 3))
        .containsExactly("2027-03-27T01:30:00Z", "2027-03-28T01:30:00Z", "2027-03-29T00:30:00Z");
    Times three = Times.daily(OSLO, NIGHT, LocalTime.of(3, 0), LocalTime.of(3, 30));
    assertThat(following(three, "2027-03-28T00:00:00Z", 3))
        .containsExactly("2027-03-28T01:00:00Z", "2027-03-28T01:30:00Z", "2027-03-29T00:30:00Z");
  }

  @Test
  void aRepeatedTimeOccursOnlyTheFirstTime() {
    assertThat(following(Times.daily(OSLO, NIGHT), "2027-10-30T12:00:00Z", 2))
        .containsExactly("2027-10-31T00:30:00Z", "2027-11-01T01:30:00Z");
  }

  @Test
  void aDayThatAMonthLacksIsItsLast() {
    Times times = Times.monthly(ZoneOffset.UTC, Set.of(30, 31), NIGHT);
    assertThat(following(times, "2028-01-31T12:00:00Z", 4))
        .containsExactly(
            "2028-02-29T02:30:00Z",
            "2028-03-30T02:30:00Z",
            "2028-03-31T02:30:00Z",
            "2028-04-30T02:30:00Z");
  }

  /** Entities store the description, and a change of it drops a missed run. */
  @Test
  void theDescriptionIsIndependentOfTheOrderOfTheArguments() {
    assertThat(Times.daily(OSLO, LocalTime.NOON, NIGHT, NIGHT))
        .hasToString("daily at 02:30, 12:00 in Europe/Oslo");
    assertThat(Times.weekly(OSLO, Set.of(DayOfWeek.FRIDAY, DayOfWeek.MONDAY), NIGHT))
        .hasToString("on MONDAY, FRIDAY at 02:30 in Europe/Oslo");
    assertThat(Times.monthly(OSLO, Set.of(15, 1), NIGHT))
        .hasToString("monthly on day 1, 15 at 02:30 in Europe/Oslo");
  }

  @Test
  void timesThatNeverOccurAreRejected() {
    assertThatThrownBy(() -> Times.daily(OSLO)).hasMessageContaining("one or more times");
    assertThatThrownBy(() -> Times.daily(OSLO, LocalTime.MAX))
        .hasMessageContaining("whole seconds");
    assertThatThrownBy(() -> Times.weekly(OSLO, Set.of(), NIGHT)).hasMessageContaining("no day");
    assertThatThrownBy(() -> Times.monthly(OSLO, Set.of(32), NIGHT))
        .hasMessageContaining("1 to 31");
  }

  @Test
  void aroundTheChangesOfRandomZonesEachDayAndTimeOccursOnce() {
    long seed = Long.getLong("converge.seed", 1);
    Random random = new Random(seed);
    List<String> zones = ZoneId.getAvailableZoneIds().stream().sorted().toList();
    // Samoa has skipped 30 December 2011.
    check(ZoneId.of("Pacific/Apia"), Instant.parse("2011-12-01T00:00:00Z"), random, seed);
    for (int i = 0; i < 200; i++) {
      ZoneId zone = ZoneId.of(zones.get(random.nextInt(zones.size())));
      check(zone, Instant.ofEpochSecond(random.nextLong(2_500_000_000L)), random, seed);
    }
  }

  private static void check(ZoneId zone, Instant near, Random random, long seed) {
    ZoneOffsetTransition change = zone.getRules().nextTransition(near);
    LocalDateTime centre =
        change == null ? LocalDateTime.ofInstant(near, zone) : change.getDateTimeBefore();
    LocalTime[] clock =
        IntStream.rangeClosed(0, random.nextInt(3))
            .mapToObj(_ -> centre.toLocalTime().plusMinutes(15L * random.nextInt(-6, 7)))
            .toArray(LocalTime[]::new);
    int kind = random.nextInt(3);
    Times times =
        switch (kind) {
          case 0 -> Times.daily(zone, clock);
          case 1 -> Times.weekly(zone, Set.of(centre.getDayOfWeek()), clock);
          default -> Times.monthly(zone, Set.of(centre.getDayOfMonth()), clock);
        };
    TreeSet<Instant> expected = new TreeSet<>();
    for (int i = -2; i <= 2; i++) {
      LocalDate day = centre.toLocalDate();
      LocalDate date =
          kind == 0 ? day.plusDays(i) : kind == 1 ? day.plusWeeks(i) : day.plusMonths(i);
      for (LocalTime time : clock) {
        // The offset from before a change puts a skipped time later, and a repeated one first.
        LocalDateTime local = date.atTime(time);
        ZoneOffsetTransition within = zone.getRules().getTransition(local);
        expected.add(
            local.toInstant(
                within == null ? zone.getRules().getOffset(local) : within.getOffsetBefore()));
      }
    }
    String replay = times + " near " + centre + "; replay with -Dconverge.seed=" + seed;
    for (Instant run : expected.headSet(expected.last())) {
      Instant next = expected.higher(run);
      assertThat(times.next(run)).as(replay).isEqualTo(next);
      assertThat(times.latest(run)).as(replay).isEqualTo(run);
      assertThat(times.latest(next.minusMillis(1))).as(replay).isEqualTo(run);
    }
  }
}
