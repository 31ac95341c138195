package dev.converge.edge.client.core;

import dev.converge.crdt.internal.InternalApi;

/** The current phase of a device's sync. */
public enum Phase {
  /** No sync is in progress. The next one starts automatically. */
  IDLE,
  /** The client is connecting to a gateway. */
  CONNECTING,
  /** The client has sent its handshake and is waiting for the response. */
  HANDSHAKE,
  /** The client is uploading writes and downloading states. */
  SYNCING,
  /** The client is waiting for the application to resolve conflicts. */
  RESOLVING,
  /** The results of the sync are being stored. */
  FINALIZING,
  /** The last attempt failed. The client retries with backoff. */
  OFFLINE,
  /** The device is {@link #OFFLINE} and storing a write. */
  QUEUING,
  /** The application has paused syncing. */
  PAUSED,
  /**
   * Syncing has stopped because of an error that retrying cannot fix, such as a required upgrade.
   */
  STOPPED;

  /** Returns whether syncing is suspended, so that no wake-up is scheduled. */
  @InternalApi
  public boolean isAtRest() {
    return this == PAUSED || this == STOPPED;
  }

  /** Returns whether no sync is in progress. */
  public boolean isQuiet() {
    return this == IDLE || this == OFFLINE || this == QUEUING || isAtRest();
  }
}
