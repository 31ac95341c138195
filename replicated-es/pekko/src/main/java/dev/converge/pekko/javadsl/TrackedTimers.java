package dev.converge.pekko.javadsl;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The timers of an actor that the node has started. Pekko does not list them, so the application
 * gets a proxy. Confined to the actor.
 */
final class TrackedTimers {
  private static final Logger LOG = LoggerFactory.getLogger(TrackedTimers.class);
  private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

  private final ActorContext<Object> context;
  private final TimerScheduler<Object> timers;

  private final Set<Object> keys = new HashSet<>();
  private int pruneAt = 8;

  TrackedTimers(ActorContext<Object> context, TimerScheduler<Object> timers) {
    this.context = context;
    this.timers = timers;
  }

  @SuppressWarnings("unchecked") // it passes all calls on
  TimerScheduler<Object> timers() {
    return (TimerScheduler<Object>)
        Proxy.newProxyInstance(
            TimerScheduler.class.getClassLoader(),
            new Class<?>[] {TimerScheduler.class},
            (proxy, method, arguments) -> {
              if (keys.size() > pruneAt) {
                keys.removeIf(key -> !timers.isTimerActive(key));
                pruneAt = 8 + 2 * keys.size();
              }
              if (method.getName().startsWith("start")) {
                keys.add(arguments[0]);
              }
              try {
                return method.invoke(timers, arguments);
              } catch (InvocationTargetException e) {
                throw e.getTargetException();
              }
            });
  }

  /** Cancels the timers, which a successor would start again on its recovery. */
  void dismiss(PersistenceId id) {
    if ((keys.stream().anyMatch(timers::isTimerActive)
            || context.classicActorContext().receiveTimeout().isFinite()
            || !context.getChildren().isEmpty())
        && WARNED.add(id.entityTypeHint())) {
      LOG.warn(
          "the node stops its actor of {}, which is idle or replaced, so its timers are cancelled, its receive timeout ends and its children stop; spawn the actor yourself, or use a durable timer. This is logged once for each type",
          id.id());
    }
    timers.cancelAll();
  }
}
