package dev.converge.replica.entity;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.entity.internal.types.ReplyRefs;
import dev.converge.replica.entity.command.Restoration;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.typed.RecipientRef;
import org.jspecify.annotations.Nullable;

/**
 * Finds the objects in a command through which its handler can reach the caller directly: actor
 * references, futures and callbacks. A command from JSON has none. Thread-safe.
 */
final class ReplyChannels {
  /** Ends the search in a cyclic command. */
  private static final int MAX_DEPTH = 64;

  private static final List<Class<?>> CHANNELS =
      List.of(
          RecipientRef.class,
          ActorRef.class,
          Future.class,
          CompletionStage.class,
          BlockingQueue.class,
          AtomicReference.class,
          Consumer.class,
          BiConsumer.class);

  private static final ClassValue<Search> SEARCHES =
      new ClassValue<>() {
        @Override
        protected Search computeValue(Class<?> type) {
          return searchOf(type);
        }
      };

  private interface Search {
    boolean finds(Object value, int depth) throws IllegalAccessException;
  }

  private ReplyChannels() {}

  /** Returns whether a command has a channel, or cannot be inspected. O(its objects). */
  static boolean mayBeIn(@Nullable Object command) {
    try {
      return finds(command, 0);
    } catch (IllegalAccessException | RuntimeException | LinkageError e) {
      return true;
    }
  }

  private static boolean finds(@Nullable Object value, int depth) throws IllegalAccessException {
    return value != null
        && (depth == MAX_DEPTH || SEARCHES.get(value.getClass()).finds(value, depth + 1));
  }

  private static boolean findsAmong(Collection<?> values, int depth) throws IllegalAccessException {
    for (Object value : values) {
      if (finds(value, depth)) {
        return true;
      }
    }
    return false;
  }

  private static Search searchOf(Class<?> type) {
    if (type.isSynthetic() || CHANNELS.stream().anyMatch(it -> it.isAssignableFrom(type))) {
      return (value, _) -> !ReplyRefs.isNone(value);
    } else if (Enum.class.isAssignableFrom(type)
        || JsonNode.class.isAssignableFrom(type)
        || type == Restoration.class) {
      return (_, _) -> false;
    } else if (Collection.class.isAssignableFrom(type)) {
      return (value, depth) -> findsAmong((Collection<?>) value, depth);
    } else if (Map.class.isAssignableFrom(type)) {
      return (value, depth) ->
          findsAmong(((Map<?, ?>) value).keySet(), depth)
              || findsAmong(((Map<?, ?>) value).values(), depth);
    } else if (Object[].class.isAssignableFrom(type)) {
      return (value, depth) -> findsAmong(Arrays.asList((Object[]) value), depth);
    } else if (type == Optional.class) {
      return (value, depth) -> finds(((Optional<?>) value).orElse(null), depth);
    }
    List<Field> fields = fieldsOf(type);
    return (value, depth) -> {
      for (Field field : fields) {
        if (finds(field.get(value), depth)) {
          return true;
        }
      }
      return false;
    };
  }

  /** Returns the fields that hold objects. The remaining classes of the JDK count as data. */
  private static List<Field> fieldsOf(Class<?> type) {
    List<Field> fields = new ArrayList<>();
    for (Class<?> at = type; !at.getName().startsWith("java."); at = at.getSuperclass()) {
      for (Field field : at.getDeclaredFields()) {
        if (!Modifier.isStatic(field.getModifiers()) && !field.getType().isPrimitive()) {
          field.setAccessible(true);
          fields.add(field);
        }
      }
    }
    return fields;
  }
}
