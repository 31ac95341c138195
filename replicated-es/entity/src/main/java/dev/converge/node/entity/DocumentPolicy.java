package dev.converge.node.entity;

/**
 * How concurrent writes of one type of documents are judged.
 *
 * @param resolver writes against each other
 * @param onDeleteUpdate a delete against an update
 * @param onCreateCreate two creations
 */
public record DocumentPolicy(
    Resolver resolver, OnDeleteUpdate onDeleteUpdate, OnCreateCreate onCreateCreate) {
  /** What concurrent writes of the same document become. */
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

  /** Who wins between a delete and a concurrent update. */
  public enum OnDeleteUpdate {
    /** The document is deleted. */
    DELETE_WINS,
    /** The document lives on. */
    UPDATE_WINS
  }

  /** What two concurrent creations of one document become. */
  public enum OnCreateCreate {
    /** One document with the fields of both. */
    MERGE,
    /** The first in the total order. */
    FIRST_WINS
  }
}
