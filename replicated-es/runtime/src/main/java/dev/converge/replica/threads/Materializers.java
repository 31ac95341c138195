package dev.converge.replica.threads;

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
    return ActorMaterializer.create(
        ActorMaterializerSettings.create(system).withDispatcher(dispatcher), system);
  }
}
