package dev.converge.entity.internal.value;

import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedField;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.ser.impl.UnknownSerializer;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import dev.converge.crdt.internal.Backports;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The fields that hold the data of a class: all but those that are transient or ignored.
 *
 * @param compared all but those that a compiler has added for lazy values
 * @param unwritten those that Jackson does not write by default
 * @param hidden the unwritten ones that it can store
 * @param formatted those whose encoding the class chooses, and whose loss is {@link Tolerance
 *     tolerated}
 */
public record DataFields(
    List<Field> all,
    List<Field> compared,
    List<Field> unwritten,
    List<Field> hidden,
    List<Field> formatted) {

  private DataFields(
      List<Field> all, List<Field> unwritten, List<Field> hidden, List<Field> formatted) {
    this(all, select(all, it -> !Shape.isLazy(it)), unwritten, hidden, formatted);
  }

  /** Returns the fields as Jackson sees them without modules. */
  public static DataFields of(Class<?> type) {
    return Catalog.PLAIN.of(type);
  }

  /** Returns whether a class is a library's, so that an application cannot change it. */
  public static boolean isOfLibrary(Class<?> type) {
    return Shape.of(type).isOfLibrary;
  }

  /** Returns whether a class or a property names code that writes it. */
  public static boolean choosesForm(Annotated it) {
    AnnotationIntrospector jackson = Catalog.PLAIN.introspector();
    return jackson.findSerializer(it) != null
        || jackson.findContentSerializer(it) != null
        || jackson.findKeySerializer(it) != null
        || jackson.findSerializationConverter(it) != null
        || jackson.findDeserializer(it) != null
        || jackson.findContentDeserializer(it) != null
        || (it instanceof AnnotatedMember member
            && jackson.findSerializationContentConverter(member) != null);
  }

  static boolean hasData(Shape shape) {
    return (shape.kind == Shape.Kind.OBJECT && !shape.isBuffer)
        || shape.kind == Shape.Kind.CONTAINER;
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

  private static List<Field> select(List<Field> fields, Predicate<Field> which) {
    return Backports.listOf(fields.stream().filter(which));
  }

  /** The fields of all classes, as a mapper with certain modules sees them. Thread-safe. */
  public static final class Catalog {
    static final Catalog PLAIN = new Catalog(new ObjectMapper());

    private final ObjectMapper mapper;
    private final Map<Class<?>, DataFields> known = new ConcurrentHashMap<>();

    private Catalog(ObjectMapper mapper) {
      this.mapper = mapper;
    }

    public static Catalog with(List<Module> modules) {
      return modules.isEmpty() ? PLAIN : new Catalog(new ObjectMapper().registerModules(modules));
    }

    public DataFields of(Class<?> type) {
      DataFields fields = known.get(type);
      return fields != null ? fields : known.computeIfAbsent(type, this::find);
    }

    private AnnotationIntrospector introspector() {
      return mapper.getSerializationConfig().getAnnotationIntrospector();
    }

    private DataFields find(Class<?> type) {
      Shape shape = Shape.of(type);
      List<Field> all = new ArrayList<>(hasData(shape) ? shape.fields : List.of());
      all.removeIf(field -> field.isSynthetic() || Modifier.isTransient(field.getModifiers()));
      try {
        return all.isEmpty() ? new DataFields(all, all, all, all) : asked(type, all);
      } catch (IllegalArgumentException | IllegalStateException unfitForJackson) {
        return new DataFields(all, all, List.of(), List.of());
      }
    }

    private DataFields asked(Class<?> type, List<Field> all) {
      BeanDescription bean = mapper.getSerializationConfig().introspect(mapper.constructType(type));
      BeanDescription reading = mapper.getDeserializationConfig().introspect(bean.getType());
      AnnotatedClass annotations = bean.getClassInfo();
      Set<String> written = new HashSet<>();
      Set<String> formatted = new HashSet<>();
      Set<String> exempt = new HashSet<>();
      JsonIgnoreProperties listed = annotations.getAnnotation(JsonIgnoreProperties.class);
      exempt.addAll(listed == null ? List.of() : List.of(listed.value()));
      for (BeanPropertyDefinition property : bean.findProperties()) {
        AnnotatedMember accessor = property.getAccessor();
        if (accessor != null) {
          written.add(property.getInternalName());
          if (choosesForm(accessor)
              || accessor.hasAnnotation(JsonFormat.class)
              || accessor.hasAnnotation(JsonIgnoreProperties.class)) {
            formatted.add(property.getInternalName());
          }
          if (isIgnored(accessor) || exempt.contains(property.getName())) {
            exempt.add(property.getInternalName());
          }
        }
      }
      var unused = reading.findProperties(); // collects the ignored names
      exempt.addAll(reading.getIgnoredPropertyNames());
      for (AnnotatedField field : annotations.fields()) {
        if (isIgnored(field)) {
          exempt.add(field.getName());
        }
      }
      all.removeIf(field -> exempt.contains(field.getName()));
      if (bean.findJsonValueAccessor() != null
          || introspector().findSerializer(annotations) != null
          || introspector().findSerializationConverter(annotations) != null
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
                          && isStorable(mapper.constructType(it.getGenericType())));
      return new DataFields(
          all, unwritten, hidden, select(all, it -> formatted.contains(it.getName())));
    }

    private boolean isIgnored(AnnotatedMember member) {
      JsonProperty property = member.getAnnotation(JsonProperty.class);
      AnnotatedClass type =
          mapper
              .getSerializationConfig()
              .introspectClassAnnotations(member.getType())
              .getClassInfo();
      return (property != null && property.access() == JsonProperty.Access.WRITE_ONLY)
          || Boolean.TRUE.equals(introspector().isIgnorableType(type))
          || member.hasAnnotation(JsonIgnore.class)
          || member.hasAnnotation(JsonBackReference.class);
    }

    /** Tells data from loggers, locks, functions and services. Snapshots name the result. */
    private boolean isStorable(JavaType type) {
      Class<?> raw = type.getRawClass();
      if (raw.isPrimitive() || raw.isEnum()) {
        return true;
      } else if (raw.isArray()) {
        return isStorable(type.getContentType());
      } else if (raw.getName().startsWith("java.")) {
        return Shape.isContainer(raw)
            ? type.getBindings().getTypeParameters().stream().allMatch(this::isStorable)
            : (Comparable.class.isAssignableFrom(raw)
                || Number.class.isAssignableFrom(raw)
                || raw.getName()
                    .matches(
                        ".*\\.(Object|Locale|Currency|Period|ZoneId|AtomicBoolean|Optional\\w+)"));
      }
      Shape.Kind kind = Shape.of(raw).kind;
      return kind == Shape.Kind.JSON
          || (kind == Shape.Kind.OBJECT && !raw.getName().matches("(com\\.google|scala)\\..*"))
          || (this != PLAIN && serializer(type) != null);
    }

    /** Returns the name of the serializer that a module has for a class; null if none has. */
    @Nullable String serializerOfModule(Class<?> raw) {
      JavaType type = mapper.constructType(raw);
      JsonSerializer<?> writer = PLAIN.serializer(type) == null ? serializer(type) : null;
      return writer == null ? null : writer.getClass().getName();
    }

    /** Returns null for a class that is written as its properties. */
    private @Nullable JsonSerializer<?> serializer(JavaType type) {
      try {
        JsonSerializer<?> writer = mapper.getSerializerProviderInstance().findValueSerializer(type);
        return writer instanceof BeanSerializerBase || writer instanceof UnknownSerializer
            ? null
            : writer;
      } catch (JsonMappingException none) {
        return null;
      }
    }
  }
}
