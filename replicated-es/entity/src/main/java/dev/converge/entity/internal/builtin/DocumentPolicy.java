package dev.converge.entity.internal.builtin;

import dev.converge.node.entity.SealedFields;

/**
 * The conflict policy of one document type.
 *
 * @param resolver writes against each other
 * @param onDeleteUpdate a delete against an update
 * @param onCreateCreate two creations
 * @param sealed the fields that take ciphertext only
 * @param isLinearizable whether no writes are concurrent, so that the rest has little to decide
 */
public record DocumentPolicy(
    Resolver resolver,
    OnDeleteUpdate onDeleteUpdate,
    OnCreateCreate onCreateCreate,
    SealedFields sealed,
    boolean isLinearizable) {
  /** Creates a policy for concurrent writes. */
  public DocumentPolicy(
      Resolver resolver,
      OnDeleteUpdate onDeleteUpdate,
      OnCreateCreate onCreateCreate,
      SealedFields sealed) {
    this(resolver, onDeleteUpdate, onCreateCreate, sealed, false);
  }

  /** Creates a policy without encrypted fields. */
  public DocumentPolicy(
      Resolver resolver, OnDeleteUpdate onDeleteUpdate, OnCreateCreate onCreateCreate) {
    this(resolver, onDeleteUpdate, onCreateCreate, SealedFields.NONE);
  }

  /**
   * Returns the conflict settings as one byte, for events. It is stored, so constants of the three
   * enums keep their order.
   */
  @SuppressWarnings("EnumOrdinal") // a test pins every code
  public int code() {
    return resolver.ordinal() | (onDeleteUpdate.ordinal() << 4) | (onCreateCreate.ordinal() << 6);
  }

  /**
   * Returns the conflict settings that have this code.
   *
   * @throws IllegalArgumentException if this version does not know them
   */
  public static DocumentPolicy of(int code) {
    return new DocumentPolicy(
        constant(Resolver.values(), code & 15),
        constant(OnDeleteUpdate.values(), (code >> 4) & 3),
        constant(OnCreateCreate.values(), (code >> 6) & 3));
  }

  private static <T> T constant(T[] all, int ordinal) {
    if (ordinal >= all.length) {
      throw new IllegalArgumentException(
          "the event uses document settings from a newer release; upgrade this node");
    }
    return all[ordinal];
  }

  /** The policy for concurrent writes to one document. */
  public enum Resolver {
    /** The last writer's version of the whole document stands. */
    LAST_WRITER_WINS,
    /** Field by field; of one field the last writer's value stands. */
    FIELD_MERGE,
    /** Escalated to a person. */
    MANUAL,
    /** Field by field; the change that was made last stands, however late a device sends it. */
    LAST_EDIT_WINS
  }

  /** The policy for a delete that is concurrent with an update. */
  public enum OnDeleteUpdate {
    /** The document is deleted. */
    DELETE_WINS,
    /** The document lives on. */
    UPDATE_WINS
  }

  /** The policy for two concurrent creations of one document. */
  public enum OnCreateCreate {
    /** One document with the fields of both. */
    MERGE,
    /** The first in the total order. */
    FIRST_WINS
  }
}
