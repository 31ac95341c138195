package dev.converge.client;

/** The part of the feed to read, and whether to include states. Immutable. */
public final class FeedQuery {
  private static final int ALL = -1;

  private final String from;
  private final String type;
  private final int partition;
  private final boolean hasStates;

  private FeedQuery(String from, String type, int partition, boolean hasStates) {
    this.from = from;
    this.type = type;
    this.partition = partition;
    this.hasStates = hasStates;
  }

  /**
   * Returns a query for all types and partitions.
   *
   * @param from {@code start}, {@code oldest}, {@code end}, a cursor, or {@code states} for the
   *     state of every entity and then the later events
   */
  public static FeedQuery from(String from) {
    return new FeedQuery(from, "", ALL, false);
  }

  /** Returns a query for one entity type. Keep the type when resuming from a cursor. */
  public FeedQuery type(String name) {
    return new FeedQuery(from, name, partition, hasStates);
  }

  /**
   * Returns a query for one partition, which has its own cursors.
   *
   * @throws IllegalArgumentException if the number is negative
   */
  public FeedQuery partition(int number) {
    if (number < 0) {
      throw new IllegalArgumentException("a partition must not be negative, but was " + number);
    }
    return new FeedQuery(from, type, number, hasStates);
  }

  /** Returns a query that adds to each event the state of its entity after it. */
  public FeedQuery withStates() {
    return new FeedQuery(from, type, partition, true);
  }

  /** Returns the query string. */
  String text() {
    return "from="
        + Transport.segment(from)
        + (type.isEmpty() ? "" : "&type=" + Transport.segment(type))
        + (partition == ALL ? "" : "&partition=" + partition)
        + (hasStates ? "&states=true" : "");
  }
}
