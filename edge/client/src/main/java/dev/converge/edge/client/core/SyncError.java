package dev.converge.edge.client.core;

import dev.converge.crdt.internal.InternalApi;
import dev.converge.edge.protocol.Frame;

/**
 * The cause of a failed sync, or of an error that affects a single entity.
 *
 * @param code a constant of this class, or another code of {@link Frame.Problem}
 * @param message a human-readable description
 */
public record SyncError(String code, String message) {
  /** No gateway is reachable, or the connection was lost. */
  public static final String OFFLINE = "offline";

  /** The gateway did not respond within the timeout. */
  public static final String TIMEOUT = "timeout";

  /** The token is missing, unknown or expired. */
  public static final String UNAUTHENTICATED = "unauthenticated";

  /** The token does not permit the operation. */
  public static final String NOT_ALLOWED = "not-allowed";

  /** The token belongs to a different user than the data directory. The client stops syncing. */
  public static final String WRONG_USER = "wrong-user";

  /**
   * The cluster has lost data that the device had received, and the device is reloading its states.
   */
  public static final String RESET = "reset";

  /** The device's disk is full. */
  public static final String STORAGE_FULL = "storage-full";

  /** The device's database cannot be read or written for another reason. */
  public static final String STORAGE_FAILED = "storage-failed";

  /** The sync has ended, but an earlier write still has no verdict. The write will be retried. */
  public static final String WAITING = "waiting";

  /** The application has paused syncing. */
  public static final String PAUSED = "paused";

  /** The client is closed. */
  public static final String CLOSED = "closed";

  /** A sign-out would delete data that only this device may have. */
  public static final String UNSENT = "unsent";

  /** An operator has erased the entity. */
  public static final String ERASED = "erased";

  /** This version of the application cannot decode a state or a stored write. */
  public static final String UNREADABLE = "unreadable";

  /** The entity type is not registered on the gateway. */
  public static final String UNKNOWN_TYPE = "unknown-type";

  /** The gateway does not support this version of the entity type. */
  public static final String SCHEMA = "schema";

  /** The rule of a write that an operator removed by restoring the cluster to an earlier time. */
  public static final String ROLLED_BACK = "rolled-back";

  @InternalApi
  public static SyncError of(Frame.Problem problem) {
    return new SyncError(problem.code(), problem.detail());
  }

  /** Parses the result of {@link #toString}. */
  public static SyncError parse(String text) {
    int colon = text.indexOf(": ");
    return colon < 0
        ? new SyncError(text, "")
        : new SyncError(text.substring(0, colon), text.substring(colon + 2));
  }

  /** Formats as {@code code: message}. */
  @Override
  public String toString() {
    return message.isEmpty() ? code : code + ": " + message;
  }
}
