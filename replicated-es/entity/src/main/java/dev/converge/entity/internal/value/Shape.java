package dev.converge.entity.internal.value;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.util.ClassUtil;
import dev.converge.crdt.internal.BeyondApi26;
import java.io.Serializable;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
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
    /** Immutable, and unable to hold an object of the application. */
    VALUE,
    /** A logger, a lock or the entity, which is no data. */
    SERVICE,
    /** A part of a library's immutable structure, whose elements may be mutable. */
    PERSISTENT,
    ARRAY,
    JSON,
    /** A collection, map, entry, reference or comparator of the JDK, or a subclass of one. */
    CONTAINER,
    /** A mutable class of the JDK that holds no objects of the application. */
    CELL,
    /** A class of the application, which consists of its fields. */
    OBJECT,
    /** Any other class. It is never copied. */
    OPAQUE
  }

  enum Admits {
    VALUES,
    CONTAINERS_OF_VALUES,
    ANYTHING
  }

  private static final Pattern VALUES =
      Pattern.compile(
          "java\\.lang\\.(String|Boolean|Character|Byte|Short|Integer|Long|Float|Double|Class)"
              + "|java\\.(math|time)\\.(?!.*(Builder|Exception|Temporal)).*"
              + "|java\\.(io\\.File|net\\.(UR[IL]|Inet\\w*Address)|nio\\.(file\\.Path|charset\\.Charset))"
              + "|java\\.util\\.(UUID|Locale|Currency|Optional\\w+|regex\\.Pattern)"
              + "|org\\.apache\\.pekko\\.actor\\.(typed\\.)?ActorRef"
              + "|dev\\.converge\\.(node\\.entity|telemetry)\\..*");

  private static final Pattern SERVICES =
      Pattern.compile(
          ".*[.$](Logger|Log|LoggingAdapter)|java\\.util\\.concurrent\\.locks\\.\\w*Lock");

  private static final Pattern ENTITY =
      Pattern.compile("dev\\.converge\\.pekko\\.ReplicatedEntity");

  private static final Pattern LIBRARIES =
      Pattern.compile(
          "scala\\.([A-Z]|util\\.(Left|Right)).*"
              + "|(scala\\.(collection\\.immutable|math|concurrent\\.duration)|io\\.vavr|org\\.pcollections|clojure|org\\.joda"
              + "|kotlinx\\.collections\\.immutable|com\\.google\\.protobuf"
              + "|dev\\.converge\\.(crdt|engine))\\..*");

  /** Scala's hash tables are copied field by field, because their capacity decides their order. */
  private static final Pattern TABLES =
      Pattern.compile("scala\\.collection\\.mutable\\.Hash(Map|Set)(\\$Node)?");

  /** Scala's other mutable collections. Its nested classes are views, which share their content. */
  private static final Pattern BUFFERS =
      Pattern.compile("scala\\.collection\\.mutable\\.(?!\\w*Builder)\\w+");

  private static final Pattern PLATFORM =
      Pattern.compile("(javax?|jdk|sun|com\\.sun|android)\\..*");

  private static final Pattern FRAMEWORKS =
      Pattern.compile(
          "(scala|org\\.apache\\.(pekko|logging|log4j|commons\\.logging)|com\\.typesafe|com\\.fasterxml"
              + "|com\\.google\\.(common\\.cache|gson)|com\\.github\\.benmanes|org\\.springframework"
              + "|org\\.slf4j|ch\\.qos|io\\.(micrometer|opentelemetry|prometheus))\\..*"
              + "|dev\\.converge\\.pekko\\.(EntityType|Entities)");

  private static final Pattern CELLS =
      Pattern.compile(
          "\\[.|java\\.(lang\\.StringBu\\w+|sql\\.(Date|Time\\w*)|util\\.(Date|\\w+Calendar|BitSet|Random"
              + "|concurrent\\.atomic\\.(Atomic(Boolean|Integer|Long)(Array)?|\\w+Adder)))");

  /** Superclasses without data of their own. */
  private static final Pattern BASES =
      Pattern.compile("java\\.(lang\\.(Object|Record|Number)|util\\.Abstract\\w+)");

  private static final Pattern READ_ONLY =
      Pattern.compile(
          "java\\.util\\.(Optional|KeyValueHolder|CollSer|.*Immutable.*|Collections\\$(Unmodifiable|Empty|Singleton|Copies).*)"
              + "|java\\..*Comparator.*|com\\.google\\.common\\.collect\\..*Immutable.*");

  private static final Map<Class<?>, Shape> KNOWN = new ConcurrentHashMap<>();

  final Class<?> type;
  final Kind kind;

  /** The instance fields that are not the JDK's; for a record in the order of its components. */
  final List<Field> fields = new ArrayList<>();

  /** For each field, what its declared type admits. */
  final List<Admits> admitted = new ArrayList<>();

  /** Creates a record or a lambda from its fields, which cannot be set; null for other classes. */
  final @Nullable Constructor<?> constructor;

  /** Whether an instance cannot change, apart from the objects that it holds. */
  final boolean isFixed;

  /** Whether it is a container that is known to refuse changes. */
  final boolean isReadOnly;

  /** Whether it is a container of the JDK that shows the content of another, or of an array. */
  final boolean isView;

  /** Whether all its fields are declared as immutable. */
  final boolean hasOnlyValues;

  final boolean hasEquals;

  final boolean isOfLibrary;

  /** Whether it is a mutable collection of a library, whose fields include spare capacity. */
  final boolean isBuffer;

  /** Whether it is such a collection that is copied by refilling its clone. It has no fields. */
  final boolean isRefilled;

  /** Whether it is no record, and has a constructor without parameters. */
  final boolean isBean;

  /** Whether an event handler has been seen to modify a state of this class. */
  volatile boolean isModified;

  static Shape of(Class<?> type) {
    Shape known = KNOWN.get(type);
    return known != null ? known : KNOWN.computeIfAbsent(type, Shape::new);
  }

  private Shape(Class<?> type) {
    Kind found;
    Constructor<?> canonical = null;
    boolean isFinal = false;
    try {
      Class<?> hidden = collectFields(type, fields);
      found = classify(type, hidden);
      if (found == Kind.OPAQUE && canRefill(type, fields)) {
        found = Kind.OBJECT;
        fields.clear();
      }
      if (found == Kind.OBJECT && (ClassUtil.isRecordType(type) || type.isSynthetic())) {
        canonical = canonical(type, fields);
      }
      for (Field field : isShared(found) ? List.<Field>of() : fields) {
        field.setAccessible(true);
        Type declared = field.getGenericType();
        admitted.add(
            isValue(declared, 0)
                ? Admits.VALUES
                : holdsValues(declared, 0) ? Admits.CONTAINERS_OF_VALUES : Admits.ANYTHING);
      }
      isFinal = hidden == null && found != Kind.ARRAY && found != Kind.CELL && areFinal(type);
    } catch (ReflectiveOperationException | RuntimeException | LinkageError inaccessible) {
      found = Kind.OPAQUE;
    }
    this.type = type;
    this.kind = found;
    this.constructor = canonical;
    this.hasOnlyValues = admitted.stream().allMatch(Admits.VALUES::equals);
    this.hasEquals = hasEquals(type);
    this.isOfLibrary =
        extendsAny(LIBRARIES, type) || type.getName().matches("(scala|com\\.google\\.common)\\..*");
    this.isRefilled = found == Kind.OBJECT && matches(BUFFERS, type) && fields.isEmpty();
    this.isBuffer = isRefilled || (found == Kind.OBJECT && matches(TABLES, type));
    this.isBean =
        found == Kind.OBJECT
            && canonical == null
            && Stream.of(type.getDeclaredConstructors())
                .anyMatch(it -> it.getParameterCount() == 0);
    this.isReadOnly = found != Kind.OPAQUE && matches(READ_ONLY, type);
    this.isFixed = isReadOnly || (isFinal && !isRefilled) || found == Kind.PERSISTENT;
    this.isView =
        type.getName().matches("java\\.util\\..*\\$.*")
            && isAny(type, Collection.class, Map.class)
            && (!isReadOnly || type.getName().contains("Collections$Unmodifiable"));
  }

  static boolean isShared(Kind kind) {
    return kind == Kind.VALUE || kind == Kind.SERVICE;
  }

  /** Returns the superclass of the platform that hides further fields, if there is one. */
  private static @Nullable Class<?> collectFields(Class<?> type, List<Field> fields) {
    for (Class<?> at = type; at != null && !matches(BASES, at); at = at.getSuperclass()) {
      if (matches(PLATFORM, at)) {
        return at;
      }
      fieldsOf(at).forEach(fields::add);
    }
    return null;
  }

  private static Kind classify(Class<?> type, @Nullable Class<?> hidden) {
    boolean isForeign = matches(PLATFORM, type) || matches(FRAMEWORKS, type);
    if (matches(CELLS, type)) {
      return Kind.CELL;
    } else if (type.isArray() || JsonNode.class.isAssignableFrom(type)) {
      return type.isArray() ? Kind.ARRAY : Kind.JSON;
    } else if (Enum.class.isAssignableFrom(type)
        || matches(VALUES, type)
        || (isForeign && inherits(VALUES, type))) {
      return Kind.VALUE;
    } else if (type == Object.class
        || extendsAny(ENTITY, type)
        || (isForeign && inherits(SERVICES, type))) {
      return Kind.SERVICE;
    } else if (isAny(type, AutoCloseable.class, Executor.class)) {
      return Kind.OPAQUE;
    } else if (hidden != null) {
      boolean isComparator = matches(READ_ONLY, type) && isAny(type, Serializable.class);
      return isContainer(hidden) || isComparator ? Kind.CONTAINER : Kind.OPAQUE;
    } else if (matches(TABLES, type)) {
      return Kind.OBJECT;
    } else if (extendsAny(LIBRARIES, type)) {
      return libraryKind(type);
    }
    return extendsAny(FRAMEWORKS, type) ? Kind.OPAQUE : Kind.OBJECT;
  }

  /** A function, such as a map's default, could refer to a part of the original. */
  private static boolean canRefill(Class<?> type, List<Field> fields) {
    return matches(BUFFERS, type)
        && hasEquals(type)
        && Libraries.implementsAny(type, "Growable")
        && Libraries.implementsAny(type, "Cloneable")
        && !Libraries.hasFunction(fields);
  }

  /** Tells a library's values and their nodes from its builders and iterators. */
  private static Kind libraryKind(Class<?> type) {
    boolean isPublic = Modifier.isPublic(type.getModifiers());
    if (type.getName().matches(".*(Builder|Mutable|Transient|Iterator).*")
        || (isPublic && !hasEquals(type) && !areFinal(type))) {
      return Kind.OPAQUE;
    }
    boolean mayHoldObjects = type.getTypeParameters().length > 0 || isAny(type, Iterable.class);
    return isPublic && hasEquals(type) && !mayHoldObjects ? Kind.VALUE : Kind.PERSISTENT;
  }

  /** Returns whether a declaration admits only immutable objects. */
  private static boolean isValue(Type type, int depth) {
    Class<?> raw =
        (Class<?>)
            (type instanceof ParameterizedType generic
                ? generic.getRawType()
                : type instanceof Class ? type : Object.class);
    if (raw.isPrimitive() || raw.isEnum() || matches(VALUES, raw)) {
      return true;
    } else if (depth > 3 || !Modifier.isFinal(raw.getModifiers())) {
      return false;
    } else if (matches(LIBRARIES, raw)) {
      Kind kind = libraryKind(raw);
      return kind == Kind.VALUE || (kind == Kind.PERSISTENT && holdsValues(type, depth));
    }
    return ClassUtil.isRecordType(raw)
        && fieldsOf(raw).allMatch(field -> isValue(field.getGenericType(), depth + 1));
  }

  private static boolean holdsValues(Type type, int depth) {
    return type instanceof ParameterizedType generic
        && Stream.of(generic.getActualTypeArguments()).allMatch(it -> isValue(it, depth + 1));
  }

  private static Stream<Field> fieldsOf(Class<?> type) {
    return Stream.of(type.getDeclaredFields()).filter(it -> !Modifier.isStatic(it.getModifiers()));
  }

  private static boolean areFinal(@Nullable Class<?> type) {
    return type == null
        || matches(BASES, type)
        || (fieldsOf(type)
                .allMatch(field -> Modifier.isFinal(field.getModifiers()) || isLazy(field))
            && areFinal(type.getSuperclass()));
  }

  /** Tells the fields that compilers add for lazy values, which any reader may fill. */
  static boolean isLazy(Field field) {
    return field.getName().matches("bitmap\\$.*|.*\\$lzy\\d+")
        || field.getType().getName().equals("kotlin.Lazy")
        || (!Modifier.isFinal(field.getModifiers())
            && Stream.of(field.getDeclaringClass().getDeclaredMethods())
                .anyMatch(it -> it.getName().equals(field.getName() + "$lzycompute")));
  }

  private static boolean hasEquals(Class<?> type) {
    try {
      return type.getMethod("equals", Object.class).getDeclaringClass() != Object.class;
    } catch (NoSuchMethodException | LinkageError isInterface) {
      return true;
    }
  }

  private static boolean matches(Pattern names, Class<?> type) {
    return names.matcher(type.getName()).matches();
  }

  private static boolean extendsAny(Pattern names, @Nullable Class<?> type) {
    return type != null && (matches(names, type) || extendsAny(names, type.getSuperclass()));
  }

  private static boolean inherits(Pattern names, @Nullable Class<?> type) {
    return type != null
        && (matches(names, type)
            || inherits(names, type.getSuperclass())
            || Stream.of(type.getInterfaces()).anyMatch(it -> inherits(names, it)));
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
    } else if (value instanceof Comparator && of(value.getClass()).kind == Kind.CONTAINER) {
      return SerialForm.of(value).parts();
    }
    return value instanceof AtomicReference<?> it ? Collections.singletonList(it.get()) : null;
  }
}
