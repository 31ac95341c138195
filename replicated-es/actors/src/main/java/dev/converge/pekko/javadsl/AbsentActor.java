package dev.converge.pekko.javadsl;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/**
 * The context, timers and references of an instance that runs outside an actor. They do nothing.
 */
record AbsentActor(ReplicationContext replication) implements InvocationHandler {
  <T> T as(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(ActorRef.class.getClassLoader(), new Class<?>[] {type}, this));
  }

  @Override
  public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) {
    Class<?> result = method.getReturnType();
    if (result == Logger.class) {
      return NOPLogger.NOP_LOGGER;
    } else if (method.getDeclaringClass() == Object.class) {
      return switch (method.getName()) {
        case "equals" -> proxy == arguments[0];
        case "hashCode" -> 0;
        default -> "no actor";
      };
    }
    replication.rejectsInEventHandler(method.getName());
    if (result == void.class) {
      return null;
    } else if (result == boolean.class) {
      return false;
    } else if (result.isInterface()) {
      return as(result);
    }
    throw new IllegalStateException(
        ("entity type '%s' calls %s() without an actor. Instances that fold events or preview commands have none, so"
                + " call it on RecoveryCompleted or in thenRun, not in the constructor or the event handler")
            .formatted(replication.persistenceId().entityTypeHint(), method.getName()));
  }
}
