package dev.converge.edge.client.core;

/** A device's current activity. */
public enum Phase {
  /** Everything is through; the next sync comes by itself. */
  IDLE,
  /** Waits for a connection. */
  CONNECTING,
  /** Has said who it is. */
  HANDSHAKE,
  /** Writes go up, states come down. */
  SYNCING,
  /** The application is asked about conflicts. */
  RESOLVING,
  /** The results of the sync are being stored. */
  FINALIZING,
  /** No gateway answers; it is tried again. */
  OFFLINE,
  /** The device is {@link #OFFLINE} and storing a write. */
  QUEUING,
  /** The application wants no sync. */
  PAUSED,
  /** No gateway will have this device as it is: its program is too old, say. */
  STOPPED;

  /** Returns whether it waits without a time to wake up. */
  boolean isAtRest() {
    return this == PAUSED || this == STOPPED;
  }

  /** Returns whether there is no sync under way. */
  public boolean isQuiet() {
    return this == IDLE || this == OFFLINE || this == QUEUING || isAtRest();
  }
}
