package dev.converge.node.changes;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.Lineage;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.partition.PartitionLayout;
import java.util.ArrayList;
import java.util.List;

/**
 * Log positions with a time at which they existed. Positions alone do not identify a history: a
 * node whose files were restored assigns them again, but to later events.
 *
 * @param rows {origin → LSN}
 * @param time none of these rows is later, in milliseconds since 1970
 */
public record TimedPositions(VersionVector rows, long time) {
  boolean isEmpty() {
    return rows.isEmpty();
  }

  public TimedPositions merge(TimedPositions other) {
    return other.isEmpty()
        ? this
        : new TimedPositions(rows.merge(other.rows), Math.max(time, other.time));
  }

  /** Returns the positions of all these stamps. */
  public static VersionVector rowsOf(List<TimedPositions> stamps) {
    return stamps.stream()
        .map(TimedPositions::rows)
        .reduce(VersionVector.empty(), VersionVector::merge);
  }

  /** Returns the text of {@code mark.history}: each stamp's token and time, joined by dots. */
  public static String text(TimedPositions known, List<TimedPositions> pending) {
    return text(known, pending, VersionVector.empty());
  }

  /**
   * Works like {@link #text(TimedPositions, List)}, and marks the stamps that {@code batchless}
   * covers.
   */
  public static String text(
      TimedPositions known, List<TimedPositions> pending, VersionVector batchless) {
    StringBuilder text = new StringBuilder();
    known.appendTo(text, batchless);
    pending.forEach(stamp -> stamp.appendTo(text, batchless));
    return text.toString();
  }

  /**
   * Shortens the stamps in a text. They need no expansion: a node with a row has all that it
   * implies.
   */
  public static String shortened(String text, Lineage lineage) {
    String[] parts = text.split("\\.", -1);
    for (int i = 0; i + 1 < parts.length; i += 2) {
      parts[i] = SessionToken.of(lineage.shorten(SessionToken.parse(parts[i]).positions())).text();
    }
    return String.join(".", parts);
  }

  /** Returns the positions of the marked stamps in a text; none if it cannot be read. */
  public static VersionVector batchless(String text, PartitionLayout layout) {
    VersionVector rows = VersionVector.empty();
    try {
      List<TimedPositions> stamps = parse(text, layout);
      String[] parts = text.split("\\.");
      for (int i = 0; i < stamps.size(); i++) {
        rows = parts[2 * i + 1].startsWith("+") ? rows.merge(stamps.get(i).rows) : rows;
      }
      return rows;
    } catch (IllegalArgumentException e) {
      return VersionVector.empty();
    }
  }

  private void appendTo(StringBuilder text, VersionVector batchless) {
    if (!isEmpty()) {
      text.append(text.isEmpty() ? "" : ".");
      text.append(SessionToken.of(rows).text());
      text.append(batchless.covers(rows) ? ".+" : ".").append(time);
    }
  }

  /**
   * Reads what {@link #text} gave.
   *
   * @throws IllegalArgumentException if it is anything else
   */
  public static List<TimedPositions> parse(String text, PartitionLayout layout) {
    // One is known. An open partition has one that is pending, and a closed one up to two.
    int most = layout.isPartitioned() ? 1 + 2 * layout.count() : 2;
    String[] parts = text.isEmpty() ? new String[0] : text.split("\\.", -1);
    if (parts.length % 2 == 1 || parts.length > 2 * most) {
      throw new IllegalArgumentException(
          "invalid history token: it has " + parts.length + " parts");
    }
    List<TimedPositions> stamps = new ArrayList<>();
    for (int i = 0; i < parts.length; i += 2) {
      stamps.add(
          new TimedPositions(
              SessionToken.parse(parts[i]).positions(), Long.parseLong(parts[i + 1])));
    }
    return stamps;
  }
}
