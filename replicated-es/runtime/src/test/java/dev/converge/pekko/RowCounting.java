package dev.converge.pekko;

import dev.converge.replica.journal.ReplicaLog;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/** A log that counts the rows that one of its methods returns. */
final class RowCounting {
  private RowCounting() {}

  static ReplicaLog of(ReplicaLog log, String name, LongAdder rowsRead) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          Object result;
          try {
            result = method.invoke(log, arguments);
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
          if (method.getName().equals(name)) {
            rowsRead.add(((List<?>) result).size());
          }
          return result;
        };
    return (ReplicaLog)
        Proxy.newProxyInstance(
            ReplicaLog.class.getClassLoader(), new Class<?>[] {ReplicaLog.class}, handler);
  }
}
