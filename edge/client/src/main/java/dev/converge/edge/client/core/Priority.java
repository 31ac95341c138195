package dev.converge.edge.client.core;

/**
 * The upload priority of a write. Earlier writes that a write depends on are sent with it,
 * regardless of their priority.
 */
public enum Priority {
  /** Sent first, without waiting for other writes or for downloads. */
  CRITICAL,
  /** Sent before writes of normal priority. */
  HIGH,
  /** The default. */
  NORMAL,
  /** Sent only when no write of a higher priority can be sent. */
  LOW
}
