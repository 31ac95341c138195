package dev.converge.node.health;

import java.util.Locale;

/** A reason for which a node is not ready, in the order of precedence. Clients see the codes. */
public enum Cause {
  DRAINING("the node is stopping; send requests to another node"),
  FENCED("this incarnation is fenced and can no longer write; restart the node"),
  DUPLICATE_NAME("another process with the same node name is running; stop this one"),
  DISK_FULL("the disk is full; writes resume when space is freed"),
  DATABASE_UNAVAILABLE("the database cannot commit; writes resume when it recovers"),
  CHECKING(
      "the journal may be missing its latest commits; the node is verifying it"
          + " against the other members"),
  CLOCK_AHEAD(
      "the node's clock is far ahead of its peers' clocks; writes resume when it is corrected"),
  JOINING("the node has not joined a replica set yet, or is returning to it"),
  MEMORY_EXHAUSTED(
      "the heap is more than 85 % full after garbage collection, so the store"
          + " cannot grow; delete keys"
          + " or restart the node with a larger heap (-Xmx)"),
  STARTING("the node is starting or restarting"),
  SUSPENDED("the node is suspended, and is about to return; send requests to another node");

  private final String summary;

  Cause(String summary) {
    this.summary = summary;
  }

  /** Returns the name in the HTTP API and in metrics, such as {@code disk-full}. */
  public String code() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns a description that any caller may see: it names no path, host or entity. */
  public String summary() {
    return summary;
  }

  /** Returns whether writes fail. A node that starts, drains or is suspended only wants none. */
  public boolean refusesWrites() {
    return this != STARTING && this != DRAINING && this != SUSPENDED;
  }
}
