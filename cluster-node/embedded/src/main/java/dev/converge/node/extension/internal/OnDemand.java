package dev.converge.node.extension.internal;

import dev.converge.node.extension.Converge;
import java.util.function.Consumer;
import org.apache.pekko.actor.ExtendedActorSystem;

/**
 * Starts an actor system's node when an actor first needs it. {@code EntitiesExtension} loads this
 * class by name.
 */
public final class OnDemand implements Consumer<ExtendedActorSystem> {
  @Override
  public void accept(ExtendedActorSystem system) {
    Converge.startIfAbsent(system);
  }
}
