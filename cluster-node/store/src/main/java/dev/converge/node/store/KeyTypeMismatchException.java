package dev.converge.node.store;

import dev.converge.crdt.internal.InternalApi;

/**
 * The key's visible value has another type. Nothing was changed. Use the existing type, or delete
 * the key first.
 */
public final class KeyTypeMismatchException extends StoreException {
  private static final long serialVersionUID = 1L;

  private final String key;
  private final String present;
  private final String asked;

  public KeyTypeMismatchException(String key, String present, String asked) {
    super(
        "key '"
            + key
            + "' holds a "
            + present
            + ", not a "
            + asked
            + "; delete the key to use it with another type");
    this.key = key;
    this.present = present;
    this.asked = asked;
  }

  @InternalApi
  public String key() {
    return key;
  }

  /** Returns the name of the existing type. */
  public String present() {
    return present;
  }

  /** Returns the name of the requested type. */
  public String asked() {
    return asked;
  }
}
