package dev.converge.node.cli.transfer.format;

import java.time.temporal.Temporal;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Determines the order in a file's dates from those that are valid in only some orders. */
public final class DateEvidence {
  private final Set<DateOrder> possible = EnumSet.allOf(DateOrder.class);

  /** For two orders, the first date that they read differently. */
  private final Map<List<DateOrder>, String> differences = new HashMap<>();

  private String decisive = "";

  /**
   * Takes note of a cell.
   *
   * @param place such as {@code line 7}
   * @throws FormatException if no order fits both this date and the earlier ones
   */
  public void add(String place, String cell) throws FormatException {
    Map<DateOrder, Temporal> readings = new EnumMap<>(DateOrder.class);
    for (DateOrder order : DateOrder.values()) {
      Temporal date = order.parse(cell);
      if (date != null) {
        readings.put(order, date);
      }
    }
    if (readings.isEmpty()) {
      return; // its row is rejected
    }
    String here = "'" + cell + "' on " + place;
    if (possible.retainAll(readings.keySet())) {
      if (possible.isEmpty()) {
        throw new FormatException(
            ("The dates have day and month in different orders: " + decisive + " and " + here)
                + ". Pass --date-order dmy, mdy or ymd; rows that do not fit are rejected.");
      }
      decisive = here;
    }
    readings.forEach((one, date) ->
        readings.forEach((other, otherDate) -> {
          if (!date.equals(otherDate)) {
            differences.computeIfAbsent(
                List.of(one, other),
                _ ->
                    ("The date " + here + " is ambiguous: it can mean " + date + " or ")
                        + (otherDate + ". Pass " + option(one) + " or " + option(other)));
          }
        }));
  }

  private static String option(DateOrder order) {
    return "--date-order " + order.name().toLowerCase(Locale.ROOT);
  }

  /** Returns the order, or throws if several fit all dates and give different results. */
  public DateOrder order() throws FormatException {
    for (DateOrder one : possible) {
      for (DateOrder other : possible) {
        String difference = differences.get(List.of(one, other));
        if (difference != null) {
          throw new FormatException(difference + ".");
        }
      }
    }
    return possible.iterator().next();
  }
}
