package dev.converge.node.store;

import dev.converge.crdt.internal.InternalApi;

/** The key is invalid, or the write exceeds a limit of the store. Nothing was changed. */
public final class StoreLimitException extends StoreException {
  private static final long serialVersionUID = 1L;

  /** The kind of limit. */
  public enum Limit {
    /** The key has an invalid length or is not valid Unicode. */
    KEY,
    /** The value or write would be too large; split it across several keys or writes. */
    VALUE,
    /** The store has reached its maximum number of keys, or is out of memory or disk space. */
    STORE
  }

  private final Limit limit;

  @InternalApi
  public StoreLimitException(Limit limit, String message) {
    super(message);
    this.limit = limit;
  }

  static StoreLimitException badKey(String message) {
    return new StoreLimitException(Limit.KEY, message);
  }

  public static StoreLimitException value(String key, long bytes, long most) {
    return new StoreLimitException(
        Limit.VALUE,
        "the value of '"
            + key
            + "' would grow to "
            + bytes
            + " bytes, but the limit is "
            + most
            + " (converge.store.max-value); split it across several keys");
  }

  public static StoreLimitException write(String key, long bytes, long most) {
    return new StoreLimitException(
        Limit.VALUE,
        "the write to '"
            + key
            + "' has "
            + bytes
            + " bytes, but the limit for a single write is "
            + most
            + "; split it into several writes");
  }

  public static StoreLimitException full(String key, long most) {
    return new StoreLimitException(
        Limit.STORE,
        "cannot create key '"
            + key
            + "': the store has reached its limit of "
            + most
            + " keys; delete unused keys");
  }

  public static StoreLimitException noRoom(String key) {
    return new StoreLimitException(
        Limit.STORE,
        "not enough memory to write to '"
            + key
            + "'; delete unused data, or start the node with a larger heap (-Xmx)");
  }

  @InternalApi
  public static StoreLimitException diskFull(String reason) {
    return new StoreLimitException(Limit.STORE, reason + "; nothing was changed");
  }

  /** Returns the limit that was exceeded. */
  public Limit limit() {
    return limit;
  }
}
