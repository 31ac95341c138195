package dev.converge.replica.threads;

import java.lang.reflect.InvocationTargetException;
import org.apache.pekko.actor.ActorRefFactory;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.ActorMaterializer;
import org.apache.pekko.stream.ActorMaterializerSettings;
import org.apache.pekko.stream.Materializer;

/** Materializers for streams that must not wait for the default dispatcher. */
public final class Materializers {
  private Materializers() {}

  /**
   * Creates a materializer that starts and runs streams on a dispatcher, and lives as long as the
   * system. A dispatcher attribute on the stream is not enough: its actor starts only after the
   * materializer's supervisor has had a turn, on the default dispatcher.
   */
  @SuppressWarnings("deprecation") // no other API selects the supervisor's dispatcher
  public static Materializer on(ActorSystem system, String dispatcher) {
    var settings = ActorMaterializerSettings.apply(system).withDispatcher(dispatcher);
    try {
      // Its return type differs between Pekko 1 and 2, so a direct call would link against only
      // one.
      return (Materializer)
          ActorMaterializer.class
              .getMethod("apply", ActorMaterializerSettings.class, ActorRefFactory.class)
              .invoke(null, settings, system);
    } catch (InvocationTargetException e) {
      throw e.getCause() instanceof RuntimeException cause
          ? cause
          : new IllegalStateException(e.getCause());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(
          "this version of Pekko is not supported; see docs/pekko.md", e);
    }
  }
}
