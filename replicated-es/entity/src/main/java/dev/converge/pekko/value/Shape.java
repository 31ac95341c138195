package dev.converge.pekko.value;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.util.ClassUtil;
import dev.converge.crdt.platform.BeyondApi26;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What reflection tells about a class whose instances occur in states or events. Thread-safe. */
final class Shape {
  enum Kind {
    /** Immutable, or without any effect on a state, as a logger is. */
    VALUE,
    /** A service, or an unknown class of the platform. It is never looked into. */
    FOREIGN,
    ARRAY,
    JSON,
    /** A collection, map, entry or reference of the JDK, or a subclass of one. */
    CONTAINER,
    /** A mutable class of the JDK that holds no objects of the application. */
    CELL,
    /** Any other class, which consists of its fields. */
    OBJECT
  }

  private static final Pattern VALUES =
      Pattern.compile(
          "java\\.lang\\.(String|Boolean|Character|Byte|Short|Integer|Long|Float|Double|Class|Object)"
              + "|java\\.(math|time|net|util\\.logging)\\..*|java\\..*Comparator.*"
              + "|java\\.util\\.(UUID|Locale|Currency|Optional\\w+|regex\\.Pattern)"
              + "|(org\\.slf4j|ch\\.qos|org\\.apache\\.(logging|log4j|commons\\.logging)"
              + "|scala\\.collection\\.immutable|io\\.vavr|org\\.pcollections|clojure|org\\.joda"
              + "|kotlinx\\.collections\\.immutable|com\\.google\\.protobuf"
              + "|dev\\.converge\\.(crdt|engine|node\\.entity|telemetry))\\..*");

  private static final Pattern FOREIGN =
      Pattern.compile(
          "(javax?|jdk|sun|com\\.sun|android|scala|org\\.apache\\.pekko|com\\.typesafe|com\\.fasterxml"
              + "|com\\.google\\.(common\\.cache|gson)|com\\.github\\.benmanes|org\\.springframework"
              + "|io\\.(micrometer|opentelemetry|prometheus))\\..*"
              + "|dev\\.converge\\.pekko\\.(ReplicatedEntity|EntityType|Entities)");

  private static final Pattern CELLS =
      Pattern.compile(
          "java\\.(lang\\.StringBu\\w+|sql\\.(Date|Time\\w*)|util\\.(Date|\\w+Calendar|BitSet|Random"
              + "|concurrent\\.atomic\\.(Atomic(Boolean|Integer|Long)(Array)?|\\w+Adder)))");

  /** Superclasses without data of their own. */
  private static final Pattern BASES =
      Pattern.compile("java\\.(lang\\.(Object|Record|Number)|util\\.Abstract\\w+)");

  private static final Pattern READ_ONLY =
      Pattern.compile(
          "java\\.util\\.(Optional|KeyValueHolder|.*Immutable.*|Collections\\$(Unmodifiable|Empty|Singleton|Copies).*)"
              + "|com\\.google\\.common\\.collect\\..*Immutable.*");

  private static final Map<Class<?>, Shape> KNOWN = new ConcurrentHashMap<>();

  final Class<?> type;
  final Kind kind;

  /** The instance fields that are not the JDK's; for a record in the order of its components. */
  final List<Field> fields = new ArrayList<>();

  /** Creates a record or a lambda from its fields, which cannot be set; null for other classes. */
  final @Nullable Constructor<?> constructor;

  /** Whether an instance cannot change, apart from the objects that it holds. */
  final boolean isFixed;

  /** Whether it is a container that is known to refuse changes. */
  final boolean isReadOnly;

  /** The fields whose declared types admit something mutable. */
  final Field[] references;

  final boolean hasEquals;

  /** Read on first use, because that can initialize classes. */
  private volatile @Nullable List<Object> constants;

  static Shape of(Class<?> type) {
    Shape known = KNOWN.get(type);
    return known != null ? known : KNOWN.computeIfAbsent(type, Shape::new);
  }

  private Shape(Class<?> type) {
    Kind found;
    Constructor<?> canonical = null;
    boolean overrides = false;
    try {
      overrides =
          type.isInterface()
              || type.getMethod("equals", Object.class).getDeclaringClass() != Object.class;
      found = classify(type, fields);
      if (found == Kind.OBJECT && (ClassUtil.isRecordType(type) || type.isSynthetic())) {
        canonical = canonical(type, fields);
      }
      if (found == Kind.OBJECT || found == Kind.CONTAINER) {
        fields.forEach(field -> field.setAccessible(true));
      }
    } catch (ReflectiveOperationException | RuntimeException | LinkageError inaccessible) {
      found = Kind.FOREIGN;
    }
    this.type = type;
    this.kind = found;
    this.constructor = canonical;
    this.references =
        fields.stream()
            .filter(it -> !it.getType().isPrimitive() && it.getType() != String.class)
            .toArray(Field[]::new);
    this.hasEquals = overrides;
    this.isReadOnly = READ_ONLY.matcher(type.getName()).matches();
    this.isFixed =
        isReadOnly
            || (found == Kind.OBJECT
                && fields.stream().allMatch(field -> Modifier.isFinal(field.getModifiers())));
  }

  private static Kind classify(Class<?> type, List<Field> fields) {
    if (type.isArray()) {
      return Kind.ARRAY;
    } else if (JsonNode.class.isAssignableFrom(type)) {
      return Kind.JSON;
    } else if (type == Object.class || Enum.class.isAssignableFrom(type)) {
      return Kind.VALUE;
    } else if (CELLS.matcher(type.getName()).matches()) {
      return Kind.CELL;
    } else if (isAny(type, AutoCloseable.class, Executor.class)) {
      return Kind.FOREIGN;
    }
    for (Class<?> at = type;
        at != null && !BASES.matcher(at.getName()).matches();
        at = at.getSuperclass()) {
      if (VALUES.matcher(at.getName()).matches()) {
        return Kind.VALUE;
      } else if (FOREIGN.matcher(at.getName()).matches()) {
        return isContainer(at) ? Kind.CONTAINER : Kind.FOREIGN;
      }
      Stream.of(at.getDeclaredFields())
          .filter(field -> !Modifier.isStatic(field.getModifiers()))
          .forEach(fields::add);
    }
    return Kind.OBJECT;
  }

  static boolean isContainer(Class<?> type) {
    return isAny(
        type, Collection.class, Map.class, Map.Entry.class, Optional.class, AtomicReference.class);
  }

  private static boolean isAny(Class<?> type, Class<?>... supertypes) {
    return Stream.of(supertypes).anyMatch(it -> it.isAssignableFrom(type));
  }

  @BeyondApi26("older versions of Android have no records")
  private static Constructor<?> canonical(Class<?> type, List<Field> fields)
      throws ReflectiveOperationException {
    if (!type.isSynthetic()) {
      fields.clear();
      for (RecordComponent component : type.getRecordComponents()) {
        fields.add(type.getDeclaredField(component.getName()));
      }
    }
    Constructor<?> constructor =
        type.getDeclaredConstructor(fields.stream().map(Field::getType).toArray(Class<?>[]::new));
    constructor.setAccessible(true);
    return constructor;
  }

  /**
   * Returns whether a static final field of this class, or of one that encloses it, holds an
   * object.
   */
  boolean hasConstant(Object value) {
    List<Object> known = constants;
    if (known == null) {
      known = new ArrayList<>();
      for (Class<?> at = type; kind == Kind.OBJECT && at != null; at = at.getEnclosingClass()) {
        for (Field field : at.getDeclaredFields()) {
          int modifiers = field.getModifiers();
          if (Modifier.isStatic(modifiers)
              && Modifier.isFinal(modifiers)
              && !field.getType().isPrimitive()) {
            field.setAccessible(true);
            Optional.ofNullable(read(field, at)).ifPresent(known::add);
          }
        }
      }
      constants = known;
    }
    for (Object constant : known) {
      if (constant == value) {
        return true;
      }
    }
    return false;
  }

  static @Nullable Object read(Field field, Object holder) {
    try {
      return field.get(holder);
    } catch (IllegalAccessException e) {
      throw new LinkageError(field + " was made accessible", e);
    }
  }

  /** Returns what a container holds, for a map its entries; null for other objects. */
  static @Nullable Collection<?> contents(Object value) {
    if (value instanceof Collection<?> collection) {
      return collection;
    } else if (value instanceof Map<?, ?> map) {
      return map.entrySet();
    } else if (value instanceof Map.Entry<?, ?> entry) {
      return Arrays.asList(entry.getKey(), entry.getValue());
    } else if (value instanceof Optional<?> optional) {
      return optional.isPresent() ? List.of(optional.get()) : List.of();
    }
    return value instanceof AtomicReference<?> it ? Collections.singletonList(it.get()) : null;
  }
}
