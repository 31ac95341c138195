package dev.converge.pekko.javadsl;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * The timers of an actor that the node has started. Pekko does not list them, so the application
 * gets a proxy. Confined to the actor, except for {@link #hasSingle}.
 */
final class TrackedTimers {
  private final TimerScheduler<Object> timers;

  /** The keys of the single timers, of which some may have fired. */
  private final Set<Object> singles = new LinkedHashSet<>();

  private int pruneAt = 8;
  private volatile boolean hasSingle;

  TrackedTimers(TimerScheduler<Object> timers) {
    this.timers = timers;
  }

  @SuppressWarnings("unchecked") // it passes all calls on
  TimerScheduler<Object> timers() {
    return (TimerScheduler<Object>)
        Proxy.newProxyInstance(
            TimerScheduler.class.getClassLoader(),
            new Class<?>[] {TimerScheduler.class},
            (_, method, arguments) -> {
              if (singles.size() > pruneAt) {
                singles.removeIf(key -> !timers.isTimerActive(key));
                pruneAt = 8 + 2 * singles.size();
              }
              if (method.getName().equals("startSingleTimer")) {
                singles.add(arguments[0]);
                hasSingle = true;
              } else if (method.getName().startsWith("start")) {
                singles.remove(arguments[0]);
              }
              try {
                return method.invoke(timers, arguments);
              } catch (InvocationTargetException e) {
                throw e.getTargetException();
              }
            });
  }

  /** Returns whether a single timer was pending at the last {@link #refresh}, or started since. */
  boolean hasSingle() {
    return hasSingle;
  }

  /** Notices the timers that have fired or were cancelled. */
  void refresh() {
    Iterator<Object> keys = singles.iterator();
    while (keys.hasNext() && !timers.isTimerActive(keys.next())) {
      keys.remove();
    }
    hasSingle = !singles.isEmpty();
  }

  /** Cancels the timers, which a successor would start again on its recovery. */
  void cancelAll() {
    timers.cancelAll();
  }
}
