package dev.converge.entity.internal.types;

/** The author of a command whose events are stored, rather than previewed. */
public interface NamedRequest {
  /**
   * Returns a name that no other request to this entity has, if both write an event. A retry with
   * the same request id has the same name at every node.
   */
  String requestName();
}
