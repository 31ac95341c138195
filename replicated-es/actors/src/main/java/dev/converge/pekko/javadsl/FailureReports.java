package dev.converge.pekko.javadsl;

import dev.converge.entity.internal.types.ReplyRefs;
import dev.converge.replica.logging.Loggers;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.pattern.StatusReply;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Reports the failure of a command for which no caller waits; see {@link CommandFailed}. */
final class FailureReports {
  private static final Logger LOG = Loggers.of(FailureReports.class);

  /** An overloaded entity fails thousands of commands, which must not flood the log. */
  private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final AtomicLong NEXT_LOG = new AtomicLong(System.nanoTime());

  private FailureReports() {}

  static void report(ActorSystem<?> system, CommandFailed failure) {
    system.classicSystem().eventStream().publish(failure);
    ActorRef<StatusReply<?>> replyTo = statusRefOf(failure.command());
    if (replyTo != null) {
      replyTo.tell(StatusReply.error(failure.cause()));
      return;
    }
    long now = System.nanoTime();
    long due = NEXT_LOG.get();
    if (now - due >= 0 && NEXT_LOG.compareAndSet(due, now + LOG_INTERVAL_NANOS)) {
      LOG.warn(
          "the command {} to {} failed: {}. At most one such failure is logged per second;"
              + " subscribe to CommandFailed on the event stream for all",
          failure.command().getClass().getName(),
          failure.persistenceId().id(),
          failure.cause().toString());
    }
  }

  @SuppressWarnings("unchecked") // the field's declaration says so
  private static @Nullable ActorRef<StatusReply<?>> statusRefOf(Object command) {
    for (Class<?> type = command.getClass(); type != null; type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        if (isStatusRef(field.getGenericType())
            && !Modifier.isStatic(field.getModifiers())
            && field.trySetAccessible()) {
          try {
            Object ref = field.get(command);
            return ReplyRefs.isNone(ref) ? null : (ActorRef<StatusReply<?>>) ref;
          } catch (IllegalAccessException e) {
            throw new LinkageError("cannot read " + field, e);
          }
        }
      }
    }
    return null;
  }

  private static boolean isStatusRef(Type type) {
    return type instanceof ParameterizedType ref
        && ref.getRawType().equals(ActorRef.class)
        && ref.getActualTypeArguments()[0] instanceof ParameterizedType message
        && message.getRawType().equals(StatusReply.class);
  }
}
