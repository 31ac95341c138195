package dev.converge.pekko.javadsl;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.japi.function.Function2;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The timers and awaited results of an actor that the node has started. Pekko lists neither, so the
 * application gets proxies. Confined to the actor, except for {@link #awaitsResults}.
 */
final class PendingWork {
  private static final Logger LOG = LoggerFactory.getLogger(PendingWork.class);
  private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();
  private static final Set<String> PIPING = Set.of("pipeToSelf", "ask", "askWithStatus");

  /** The descriptors of the methods of {@code Adapter} that take a typed context. */
  private static final Pattern CLASSIC_CALL =
      Pattern.compile(
          "\\(Lorg/apache/pekko/actor/typed/javadsl/ActorContext;\\)?Lorg/apache/pekko/actor/[A-Z]");

  private final ActorContext<Object> context;
  private final TimerScheduler<Object> timers;
  private final AtomicInteger results = new AtomicInteger();
  private final Set<Object> keys = new HashSet<>();
  private int pruneAt = 8;

  PendingWork(ActorContext<Object> context, TimerScheduler<Object> timers) {
    this.context = context;
    this.timers = timers;
  }

  /** Returns whether a class passes its context to Pekko's classic API, which rejects a proxy. */
  static boolean needsPlainContext(Class<?> behavior) {
    if (behavior == ReplicatedEventSourcedBehavior.class) {
      return false;
    }
    try (InputStream file =
        behavior.getResourceAsStream("/" + behavior.getName().replace('.', '/') + ".class")) {
      String code =
          file == null ? "" : new String(file.readAllBytes(), StandardCharsets.ISO_8859_1);
      return CLASSIC_CALL.matcher(code).find() || needsPlainContext(behavior.getSuperclass());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the class file of " + behavior.getName(), e);
    }
  }

  @SuppressWarnings("unchecked") // it passes all calls on
  TimerScheduler<Object> timers() {
    return proxy(
        TimerScheduler.class,
        (proxy, method, arguments) -> {
          if (keys.size() > pruneAt) {
            keys.removeIf(key -> !timers.isTimerActive(key));
            pruneAt = 8 + 2 * keys.size();
          }
          if (method.getName().startsWith("start")) {
            keys.add(arguments[0]);
          }
          return call(timers, method, arguments);
        });
  }

  @SuppressWarnings("unchecked") // likewise; a piping method ends with the adapter of its result
  ActorContext<Object> context() {
    return proxy(
        ActorContext.class,
        (proxy, method, arguments) -> {
          if (!PIPING.contains(method.getName())) {
            return call(context, method, arguments);
          }
          int last = arguments.length - 1;
          arguments[last] = counting((Function2<Object, Throwable, Object>) arguments[last]);
          Object nothing = call(context, method, arguments);
          results.incrementAndGet();
          return nothing;
        });
  }

  private Function2<Object, Throwable, Object> counting(
      Function2<Object, Throwable, Object> adapter) {
    return (value, error) -> {
      results.decrementAndGet();
      context.getSelf().tell(ActorInbox.Wake.PLAIN); // the adapter may give no message
      return adapter.apply(value, error);
    };
  }

  private static <T> T proxy(Class<T> type, InvocationHandler calls) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
  }

  private static @Nullable Object call(Object target, Method method, Object[] arguments)
      throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getTargetException();
    }
  }

  boolean awaitsResults() {
    return results.get() > 0;
  }

  /** Cancels the timers, which a successor would start again on its recovery. */
  void dismiss(PersistenceId id) {
    if ((keys.stream().anyMatch(timers::isTimerActive) || !context.getChildren().isEmpty())
        && WARNED.add(id.entityTypeHint())) {
      LOG.warn(
          "the node stops its actor of {}, which is idle or replaced, so its timers are cancelled and its children stop; spawn the actor yourself, or use a durable timer. This is logged once for each type",
          id.id());
    }
    timers.cancelAll();
  }
}
