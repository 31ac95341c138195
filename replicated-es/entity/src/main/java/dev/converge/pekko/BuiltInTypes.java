package dev.converge.pekko;

import dev.converge.pekko.value.GuardedModel;

/**
 * Recognizes Converge's own entity types, whose handlers accept every event in every state. For
 * Converge's own modules; not part of the API.
 */
public final class BuiltInTypes {
  private BuiltInTypes() {}

  /** Returns whether a type is built in, without calling its factory. */
  public static boolean contains(EntityType<?, ?, ?> type) {
    Class<?> factory = Revision.of(type.factory()).factory().getClass();
    return GuardedModel.isBuiltIn(factory)
        || factory.getName().startsWith("dev.converge.node.sync.registry.");
  }
}
