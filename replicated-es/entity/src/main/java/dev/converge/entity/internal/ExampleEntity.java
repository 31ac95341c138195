package dev.converge.entity.internal;

import java.util.List;
import java.util.function.Function;

/** Creates the instance from which a type learns its classes and options. */
public final class ExampleEntity {
  private static final String ID = "example";

  /** For factories that parse their id. */
  private static final List<String> OTHER_IDS =
      List.of("00000000-0000-0000-0000-000000000000", "1");

  private ExampleEntity() {}

  /** Returns the first result of a factory for an id that it accepts. */
  public static <T> T of(Function<String, T> factory) {
    try {
      return factory.apply(ID);
    } catch (RuntimeException e) {
      for (String id : OTHER_IDS) {
        try {
          return factory.apply(id);
        } catch (RuntimeException alsoRejected) {
          // The first failure is reported.
        }
      }
      e.addSuppressed(
          new IllegalArgumentException(
              "to examine an entity type, Converge calls its factory with the id 'example', or else"
                  + (" with one of " + OTHER_IDS + "; accept one of them")));
      throw e;
    }
  }
}
