package dev.converge.pekko.javadsl.internal;

import dev.converge.replica.logging.Loggers;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.actor.DeadLetter;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.internal.AdaptMessage;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;

/**
 * The dead letters of the node's actors. Pekko does not tell whether an actor awaits the result of
 * {@code pipeToSelf} or {@code ask}, so the node may stop such an actor. The result then goes to
 * the entity's next actor. Other messages cause a warning. Thread-safe.
 */
public final class LateMessages {
  private static final Logger LOG = Loggers.of(LateMessages.class);

  /** The names of {@code ActorType.actorName}. */
  private static final Pattern NAME = Pattern.compile("converge-(.+)-actor-\\d+");

  private final AtomicBoolean isWatching = new AtomicBoolean();
  private final Set<String> warned = ConcurrentHashMap.newKeySet();

  /** An entry lasts for as long as anything can still send to its actor. */
  private final Map<Object, Consumer<Object>> entities =
      Collections.synchronizedMap(new WeakHashMap<>());

  public void watch(ActorSystem<?> system) {
    if (!isWatching.getAndSet(true)) {
      ActorRef<DeadLetter> watcher =
          system.systemActorOf(
              Behaviors.receive((_, letter) -> {
                take(letter);
                return Behaviors.same();
              }),
              "converge-late-messages",
              Props.empty());
      system.classicSystem().eventStream().subscribe(Adapter.toClassic(watcher), DeadLetter.class);
    }
  }

  /** Passes an actor's late results to a consumer, which must not refer to that actor. */
  public void redirect(ActorRef<?> dismissed, Consumer<Object> entity) {
    entities.put(Adapter.toClassic(dismissed), entity);
  }

  private void take(DeadLetter letter) {
    Consumer<Object> entity = entities.get(letter.recipient());
    if (entity != null && letter.message() instanceof AdaptMessage<?, ?> result) {
      try {
        Optional.ofNullable(result.adapt()).ifPresent(entity);
      } catch (Exception | AssertionError e) {
        LOG.error(
            "a result for the stopped actor {} is lost, because its adapter failed; an adapter should only create a message",
            letter.recipient().path().name(),
            e);
      }
      return;
    }
    Matcher name = NAME.matcher(letter.recipient().path().name());
    if (name.matches() && warned.add(name.group(1))) {
      LOG.warn(
          "a {} for entity type '{}' is lost, because its actor has stopped; send it through entityRefFor, or await it with ask or pipeToSelf. This is logged once for each type",
          letter.message().getClass().getName(),
          name.group(1));
    }
  }
}
