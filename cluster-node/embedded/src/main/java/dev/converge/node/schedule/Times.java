package dev.converge.node.schedule;

import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Recurring local times in a time zone. Immutable.
 *
 * <p>A time that a change of the zone's offset skips occurs later by the length of the gap, so
 * 02:30 becomes 03:30. A time that it repeats occurs only the first time. The factories throw
 * {@link IllegalArgumentException} without a time or a day, and for a time with a fraction of a
 * second.
 */
public final class Times {
  /** More than the days between two occurrences, even if a zone skips a whole day. */
  private static final int SEARCHED_DAYS = 35;

  private final ZoneId zone;
  private final List<LocalTime> times;
  private final Predicate<LocalDate> days;
  private final String text;

  private Times(ZoneId zone, LocalTime[] times, Predicate<LocalDate> days, String shownDays) {
    this.zone = zone;
    this.times = Stream.of(times).distinct().sorted().toList();
    this.days = days;
    if (times.length == 0 || this.times.stream().anyMatch(time -> !time.equals(time.withNano(0)))) {
      throw new IllegalArgumentException(
          "a schedule needs one or more times in whole seconds, such as LocalTime.of(2, 30), but has "
              + this.times);
    }
    this.text = shownDays + " at " + joined(this.times) + " in " + zone.getId();
  }

  /** Returns these times of every day. */
  public static Times daily(ZoneId zone, LocalTime... times) {
    return new Times(zone, times, _ -> true, "daily");
  }

  /** Returns these times on some days of every week. */
  public static Times weekly(ZoneId zone, Set<DayOfWeek> days, LocalTime... times) {
    Set<DayOfWeek> chosen = new TreeSet<>(days);
    if (chosen.isEmpty()) {
      throw new IllegalArgumentException("a weekly schedule has no day; give it one or more");
    }
    return new Times(
        zone, times, date -> chosen.contains(date.getDayOfWeek()), "on " + joined(chosen));
  }

  /**
   * Returns these times on some days of every month.
   *
   * @param days from 1 to 31; in a month that is too short, a day stands for its last
   */
  public static Times monthly(ZoneId zone, Set<Integer> days, LocalTime... times) {
    TreeSet<Integer> chosen = new TreeSet<>(days);
    if (chosen.isEmpty() || chosen.first() < 1 || chosen.last() > 31) {
      throw new IllegalArgumentException(
          "a monthly schedule needs one or more days from 1 to 31, but has " + chosen);
    }
    Predicate<LocalDate> matches =
        date ->
            chosen.contains(date.getDayOfMonth())
                || (date.getDayOfMonth() == date.lengthOfMonth()
                    && chosen.last() > date.lengthOfMonth());
    return new Times(zone, times, matches, "monthly on day " + joined(chosen));
  }

  private static String joined(Collection<?> values) {
    return values.stream().map(Object::toString).collect(Collectors.joining(", "));
  }

  /** Returns the first occurrence after a time. */
  public Instant next(Instant after) {
    return around(after).filter(it -> it.isAfter(after)).min(Instant::compareTo).orElseThrow();
  }

  /** Returns the last occurrence at or before a time. */
  public Instant latest(Instant until) {
    return around(until).filter(it -> !it.isAfter(until)).max(Instant::compareTo).orElseThrow();
  }

  /** Not sorted, because a gap can move a time past others, and into the next day. */
  private Stream<Instant> around(Instant time) {
    LocalDate day = LocalDate.ofInstant(time, zone);
    return day.minusDays(SEARCHED_DAYS)
        .datesUntil(day.plusDays(SEARCHED_DAYS))
        .filter(days)
        .flatMap(date -> times.stream().map(at -> ZonedDateTime.of(date, at, zone).toInstant()));
  }

  /** Describes the times, such as {@code daily at 02:30 in Europe/Oslo}. */
  @Override
  public String toString() {
    return text;
  }
}
