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
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The fields that hold the data of a class: all but those that are transient, or for which an
 * annotation decides what is stored.
 *
 * @param hidden those that Jackson does not write by default, but can store
 * @param hasOwnForm whether the class chooses its whole encoding
 */
public record DataFields(List<Field> all, List<Field> hidden, boolean hasOwnForm) {
  private static final ObjectMapper PLAIN = new ObjectMapper();
  private static final Map<Class<?>, DataFields> KNOWN = new ConcurrentHashMap<>();

  public static DataFields of(Class<?> type) {
    DataFields known = KNOWN.get(type);
    return known != null ? known : KNOWN.computeIfAbsent(type, DataFields::find);
  }

  private static DataFields find(Class<?> type) {
    Shape shape = Shape.of(type);
    List<Field> all = new ArrayList<>();
    if (shape.kind == Shape.Kind.OBJECT || shape.kind == Shape.Kind.CONTAINER) {
      all.addAll(shape.fields);
    }
    all.removeIf(field -> field.isSynthetic() || Modifier.isTransient(field.getModifiers()));
    try {
      return all.isEmpty() ? new DataFields(all, List.of(), false) : byAnnotations(type, all);
    } catch (IllegalArgumentException | IllegalStateException unfitForJackson) {
      return new DataFields(all, List.of(), false);
    }
  }

  private static DataFields byAnnotations(Class<?> type, List<Field> all) {
    BeanDescription bean = PLAIN.getSerializationConfig().introspect(PLAIN.constructType(type));
    BeanDescription reading = PLAIN.getDeserializationConfig().introspect(bean.getType());
    AnnotatedClass annotations = bean.getClassInfo();
    Set<String> written = new HashSet<>();
    Set<String> exempt = new HashSet<>();
    JsonIgnoreProperties listed = annotations.getAnnotation(JsonIgnoreProperties.class);
    if (listed != null) {
      exempt.addAll(List.of(listed.value()));
    }
    for (BeanPropertyDefinition property : bean.findProperties()) {
      if (property.couldSerialize()) {
        written.add(property.getInternalName());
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
    boolean listsProperties = annotations.hasAnnotation(JsonIncludeProperties.class);
    all.removeIf(field -> exempt.contains(field.getName()));
    boolean hasOwnForm =
        listsProperties
            || bean.findJsonValueAccessor() != null
            || annotations.hasAnnotation(JsonSerialize.class);
    List<Field> hidden = new ArrayList<>(all);
    hidden.removeIf(
        field ->
            hasOwnForm
                || bean.isRecordType()
                || bean.findAnyGetter() != null
                || written.contains(field.getName())
                || field.getGenericType() == Object.class // usually a lock
                || !isStorable(PLAIN.constructType(field.getGenericType())));
    return new DataFields(all, hidden, hasOwnForm);
  }

  private static boolean isExempt(AnnotatedMember member) {
    JsonProperty property = member.getAnnotation(JsonProperty.class);
    return (property != null && property.access() == JsonProperty.Access.WRITE_ONLY)
        || member.getRawType().isAnnotationPresent(JsonIgnoreType.class)
        || member.getRawType().getName().startsWith("org.apache.pekko.actor.")
        || Stream.of(
                JsonIgnore.class,
                JsonIgnoreProperties.class,
                JsonSerialize.class,
                JsonFormat.class,
                JsonBackReference.class)
            .anyMatch(member::hasAnnotation);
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
