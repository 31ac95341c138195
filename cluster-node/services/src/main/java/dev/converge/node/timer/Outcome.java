package dev.converge.node.timer;

import java.util.Locale;

/** The result of one attempt to fire a timer. */
enum Outcome {
  /** The command stored events. */
  FIRED,
  /** The due time has fired, and no other event has set it again. */
  DUPLICATE,
  /** The command was rejected or stored nothing. */
  REJECTED,
  /** The entity is erased, or its state has no due time. */
  CANCELLED,
  /** The state has a later due time, or changed it during the attempt. */
  MOVED,
  /** A firing now could escape deduplication, or would rest on an incomplete state. */
  WAITING,
  /** The entity was unavailable, or its code threw. */
  FAILED;

  String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
