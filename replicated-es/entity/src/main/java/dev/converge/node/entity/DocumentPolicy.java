package dev.converge.node.entity;

/**
 * The conflict policy of one document type.
 *
 * @param resolver writes against each other
 * @param onDeleteUpdate a delete against an update
 * @param onCreateCreate two creations
 * @param sealed the fields that take ciphertext only
 */
public record DocumentPolicy(
    Resolver resolver,
    OnDeleteUpdate onDeleteUpdate,
    OnCreateCreate onCreateCreate,
    SealedFields sealed) {
  /** Creates a policy without encrypted fields. */
  public DocumentPolicy(
      Resolver resolver, OnDeleteUpdate onDeleteUpdate, OnCreateCreate onCreateCreate) {
    this(resolver, onDeleteUpdate, onCreateCreate, SealedFields.NONE);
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
