package dev.converge.node.extension;

import java.util.function.Consumer;
import org.apache.pekko.actor.ExtendedActorSystem;

/**
 * Starts an actor system's node when an actor first needs it. {@code EntitiesExtension} loads this
 * class by name.
 *
 * <p>For Converge's own modules; not part of the API.
 */
public final class OnDemand implements Consumer<ExtendedActorSystem> {
  @Override
  public void accept(ExtendedActorSystem system) {
    Converge.startIfAbsent(system);
  }
}
