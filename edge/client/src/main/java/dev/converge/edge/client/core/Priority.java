package dev.converge.edge.client.core;

/** The order in which writes are sent. A write takes along the earlier ones that it depends on. */
public enum Priority {
  /** Sent first, without waiting for other writes or for states. */
  CRITICAL,
  /** Sent before ordinary writes. */
  HIGH,
  /** The default. */
  NORMAL,
  /** Sent when nothing else can be. */
  LOW
}
