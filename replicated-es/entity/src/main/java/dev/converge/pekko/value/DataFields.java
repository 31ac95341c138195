package dev.converge.pekko.value;

import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIgnoreType;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedField;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import dev.converge.crdt.platform.Backports;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The fields that hold the data of a class: all but those that are transient or ignored.
 *
 * @param unwritten those that Jackson does not write by default
 * @param hidden the unwritten ones that it can store
 * @param formatted those whose encoding the class chooses by an annotation
 */
public record DataFields(
    List<Field> all, List<Field> unwritten, List<Field> hidden, List<Field> formatted) {
  private static final ObjectMapper PLAIN = new ObjectMapper();
  private static final Map<Class<?>, DataFields> KNOWN = new ConcurrentHashMap<>();

  public static DataFields of(Class<?> type) {
    DataFields known = KNOWN.get(type);
    return known != null ? known : KNOWN.computeIfAbsent(type, DataFields::find);
  }

  static boolean hasData(Shape shape) {
    return shape.kind == Shape.Kind.OBJECT || shape.kind == Shape.Kind.CONTAINER;
  }

  /** Judges one of the {@link Parts}. Guava's collections have their data in transient fields. */
  static boolean isExempt(Shape shape, int part) {
    List<Field> data = part < shape.fields.size() ? of(shape.type).all : List.of();
    return !data.isEmpty()
        && data.size() < shape.fields.size()
        && !shape.fields.get(part).isSynthetic()
        && !data.contains(shape.fields.get(part));
  }

  /** Returns the fields that cannot be stored, and that version 0.5.0 left out without a check. */
  public List<Field> unstorable() {
    return select(
        unwritten,
        it -> {
          Shape shape = Shape.of(it.getType());
          boolean isSet = shape.kind == Shape.Kind.VALUE && !Modifier.isFinal(it.getModifiers());
          return !hidden.contains(it)
              && !shape.hasEquals
              && shape.type.getName().startsWith("java.")
              && (shape.kind == Shape.Kind.OPAQUE || isSet);
        });
  }

  private static DataFields find(Class<?> type) {
    Shape shape = Shape.of(type);
    List<Field> all = new ArrayList<>();
    if (hasData(shape)) {
      all.addAll(shape.fields);
    }
    all.removeIf(field -> field.isSynthetic() || Modifier.isTransient(field.getModifiers()));
    try {
      return all.isEmpty()
          ? new DataFields(all, all, List.of(), List.of())
          : byAnnotations(type, all);
    } catch (IllegalArgumentException | IllegalStateException unfitForJackson) {
      return new DataFields(all, all, List.of(), List.of());
    }
  }

  private static DataFields byAnnotations(Class<?> type, List<Field> all) {
    BeanDescription bean = PLAIN.getSerializationConfig().introspect(PLAIN.constructType(type));
    BeanDescription reading = PLAIN.getDeserializationConfig().introspect(bean.getType());
    AnnotatedClass annotations = bean.getClassInfo();
    Set<String> written = new HashSet<>();
    Set<String> formatted = new HashSet<>();
    Set<String> exempt = new HashSet<>();
    JsonIgnoreProperties listed = annotations.getAnnotation(JsonIgnoreProperties.class);
    if (listed != null) {
      exempt.addAll(List.of(listed.value()));
    }
    for (BeanPropertyDefinition property : bean.findProperties()) {
      if (property.couldSerialize()) {
        written.add(property.getInternalName());
        if (Stream.of(JsonSerialize.class, JsonFormat.class, JsonIgnoreProperties.class)
            .anyMatch(property.getAccessor()::hasAnnotation)) {
          formatted.add(property.getInternalName());
        }
        if (isExempt(property.getAccessor()) || exempt.contains(property.getName())) {
          exempt.add(property.getInternalName());
        }
      }
    }
    var unused = reading.findProperties(); // collects the ignored names
    exempt.addAll(reading.getIgnoredPropertyNames());
    for (AnnotatedField field : annotations.fields()) {
      if (isExempt(field)) {
        exempt.add(field.getName());
      }
    }
    all.removeIf(field -> exempt.contains(field.getName()));
    if (bean.findJsonValueAccessor() != null
        || annotations.hasAnnotation(JsonSerialize.class)
        || annotations.hasAnnotation(JsonIncludeProperties.class)) {
      return new DataFields(all, List.of(), List.of(), all);
    }
    List<Field> unwritten = select(all, it -> !written.contains(it.getName()));
    // A private field of type Object is usually a lock.
    List<Field> hidden =
        bean.isRecordType() || bean.findAnyGetter() != null
            ? List.of()
            : select(
                unwritten,
                it ->
                    it.getGenericType() != Object.class
                        && isStorable(PLAIN.constructType(it.getGenericType())));
    return new DataFields(
        all, unwritten, hidden, select(all, it -> formatted.contains(it.getName())));
  }

  private static List<Field> select(List<Field> fields, Predicate<Field> which) {
    return Backports.listOf(fields.stream().filter(which));
  }

  private static boolean isExempt(AnnotatedMember member) {
    JsonProperty property = member.getAnnotation(JsonProperty.class);
    return (property != null && property.access() == JsonProperty.Access.WRITE_ONLY)
        || member.getRawType().isAnnotationPresent(JsonIgnoreType.class)
        || member.hasAnnotation(JsonIgnore.class)
        || member.hasAnnotation(JsonBackReference.class);
  }

  /** Tells data from loggers, locks, functions and services. */
  private static boolean isStorable(JavaType type) {
    Class<?> raw = type.getRawClass();
    if (raw.isPrimitive() || raw.isEnum()) {
      return true;
    } else if (raw.isArray()) {
      return isStorable(type.getContentType());
    } else if (raw.getName().startsWith("java.")) {
      return Shape.isContainer(raw)
          ? type.getBindings().getTypeParameters().stream().allMatch(DataFields::isStorable)
          : (Comparable.class.isAssignableFrom(raw)
              || Number.class.isAssignableFrom(raw)
              || raw.getName()
                  .matches(
                      ".*\\.(Object|Locale|Currency|Period|ZoneId|AtomicBoolean|Optional\\w+)"));
    }
    Shape.Kind kind = Shape.of(raw).kind;
    return kind == Shape.Kind.JSON
        || (kind == Shape.Kind.OBJECT && !raw.getName().startsWith("com.google."));
  }
}
