package dev.converge.pekko.javadsl;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Remembers the keys of an actor's timers, which Pekko does not list. Confined to the actor. */
final class TrackedTimers implements InvocationHandler {
  private static final Logger LOG = LoggerFactory.getLogger(TrackedTimers.class);
  private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

  private final TimerScheduler<Object> timers;
  private final Set<Object> keys = new HashSet<>();
  private int pruneAt = 8;

  TrackedTimers(TimerScheduler<Object> timers) {
    this.timers = timers;
  }

  @SuppressWarnings("unchecked") // it passes all calls on
  TimerScheduler<Object> scheduler() {
    return (TimerScheduler<Object>)
        Proxy.newProxyInstance(
            TimerScheduler.class.getClassLoader(), new Class<?>[] {TimerScheduler.class}, this);
  }

  @Override
  public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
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
  }

  void warnIfActive(PersistenceId id) {
    if (keys.stream().anyMatch(timers::isTimerActive) && WARNED.add(id.entityTypeHint())) {
      LOG.warn(
          "the node stops its actor of {}, which is idle or replaced, so its timers are cancelled; spawn the actor yourself, or use a durable timer. This is logged once for each type",
          id.id());
    }
  }
}
