package dev.converge.pekko.javadsl;

import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.actor.DeadLetter;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The warning about dead letters of the node's actors, because a node does not log others. */
final class LostMessages {
  private static final Logger LOG = LoggerFactory.getLogger(LostMessages.class);

  /** The names of {@link ActorType#actorName}. */
  private static final Pattern NAME = Pattern.compile("converge-(.+)-actor-\\d+");

  private LostMessages() {}

  static void watch(ActorSystem<?> system) {
    if (EntitiesExtension.get(system).watchesLostMessages.getAndSet(true)) {
      return;
    }
    Set<String> warned = new HashSet<>();
    ActorRef<DeadLetter> watcher =
        system.systemActorOf(
            Behaviors.receiveMessage(
                letter -> {
                  Matcher name = NAME.matcher(letter.recipient().path().name());
                  if (name.matches() && warned.add(name.group(1))) {
                    LOG.warn(
                        "a {} for entity type '{}' is lost, because its actor has stopped; send it through entityRefFor, or await it with ask or pipeToSelf, which keep an actor from being idle. This is logged once for each type",
                        letter.message().getClass().getName(),
                        name.group(1));
                  }
                  return Behaviors.same();
                }),
            "converge-lost-messages",
            Props.empty());
    system.classicSystem().eventStream().subscribe(Adapter.toClassic(watcher), DeadLetter.class);
  }
}
