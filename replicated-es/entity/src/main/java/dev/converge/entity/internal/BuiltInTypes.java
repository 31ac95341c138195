package dev.converge.entity.internal;

import dev.converge.pekko.EntityType;

/** Marks Converge's own entity types; see {@link TypeOptions#isBuiltIn}. */
public final class BuiltInTypes {
  private BuiltInTypes() {}

  public static <C, E, S> EntityType<C, E, S> of(EntityType<C, E, S> type) {
    return type.with(type.options().builtIn());
  }
}
