package dev.converge.node.entity;

import static dev.converge.crdt.internal.Backports.listOf;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.ClassUtil;
import dev.converge.entity.internal.types.Language;
import dev.converge.entity.internal.types.Obstacles;
import dev.converge.entity.internal.types.ReplyRefs;
import dev.converge.entity.internal.types.ScalaDefaults;
import dev.converge.entity.internal.types.TypeGraph;
import dev.converge.node.json.Json;
import dev.converge.node.json.Schemas;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.temporal.Temporal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * JSON Schemas of a user's classes, in the subset that {@link Schemas} has. A class with a
 * serializer of its own, or within itself, is described as any value. Immutable.
 */
final class DerivedSchemas {
  private static final Set<Class<?>> INTEGERS =
      Set.of(Byte.class, Short.class, Integer.class, Long.class, BigInteger.class);
  private static final Set<Class<?>> TEXTS = Set.of(String.class, Character.class, char[].class);
  private static final LocalDate DATE = LocalDate.of(2027, 12, 31);
  private static final Map<Class<?>, String> FORMATS =
      Map.of(
          UUID.class,
          "uuid",
          byte[].class,
          "byte",
          LocalDate.class,
          "date",
          Instant.class,
          "date-time",
          OffsetDateTime.class,
          "date-time",
          Duration.class,
          "duration");

  private final ObjectMapper mapper;
  private final Predicate<Class<?>> isHidden;
  private final List<JavaType> enclosing;

  private final AnnotationIntrospector languages;

  DerivedSchemas(TypeGraph graph) {
    this(graph.mapper(), graph.languages(), type -> false);
  }

  /** Creates schemas that omit some subtypes. */
  DerivedSchemas(
      ObjectMapper mapper, AnnotationIntrospector languages, Predicate<Class<?>> isHidden) {
    this(mapper, languages, isHidden, List.of());
  }

  private DerivedSchemas(
      ObjectMapper mapper,
      AnnotationIntrospector languages,
      Predicate<Class<?>> isHidden,
      List<JavaType> enclosing) {
    this.mapper = mapper;
    this.languages = languages;
    this.isHidden = isHidden;
    this.enclosing = enclosing;
  }

  /** Returns the properties that clients send: those of a class's creator, builder or delegate. */
  List<BeanPropertyDefinition> inputs(JavaType type) {
    DeserializationConfig config = mapper.getDeserializationConfig();
    BeanDescription bean = config.introspect(type);
    Class<?> builder = bean.findPOJOBuilder();
    JavaType delegate = delegateOf(type);
    BeanDescription reading =
        builder != null
            ? config.introspectForBuilder(mapper.constructType(builder), bean)
            : delegate != null ? config.introspect(delegate) : bean;
    // Kotlin adds a constructor without parameters if all have defaults, and Jackson prefers it.
    boolean usesSetters =
        reading != bean
            || (Language.of(type.getRawClass()) == Language.KOTLIN
                && bean.findDefaultConstructor() != null);
    return listOf(
        reading.findProperties().stream()
            .filter(it -> usesSetters ? it.couldDeserialize() : it.hasConstructorParameter())
            .filter(it -> !ReplyRefs.isRef(it.getRawPrimaryType())));
  }

  private @Nullable JavaType delegateOf(JavaType type) {
    try {
      JavaType delegate =
          !type.isRecordType()
                  && Obstacles.reader(mapper, type) instanceof BeanDeserializerBase reader
              ? reader.getValueInstantiator().getDelegateType(mapper.getDeserializationConfig())
              : null;
      return delegate == null || delegate.getRawClass().getName().startsWith("java.")
          ? null
          : delegate;
    } catch (JsonMappingException reportedOnUse) {
      return null;
    }
  }

  /** Returns whether a property may be absent, because it then is empty or has a default value. */
  boolean isOptional(BeanPropertyDefinition property) {
    AnnotatedParameter parameter = property.getConstructorParameter();
    Class<?> owner = property.getPrimaryMember().getDeclaringClass();
    return property.getRawPrimaryType() == Optional.class
        || (property.getPrimaryType().isReferenceType()
            && !property.getRawPrimaryType().getName().startsWith("java."))
        || switch (Language.of(owner)) {
          case JAVA -> false;
          case KOTLIN ->
              parameter == null || Boolean.FALSE.equals(languages.hasRequiredMarker(parameter));
          case SCALA ->
              parameter != null && ScalaDefaults.of(owner).containsKey(parameter.getIndex());
        };
  }

  /** Lists the concrete subtypes of an abstract type by name. */
  Map<String, JavaType> subtypes(JavaType type) {
    DeserializationConfig config = mapper.getDeserializationConfig();
    AnnotatedClass annotated = config.introspectClassAnnotations(type).getClassInfo();
    Map<String, JavaType> subtypes = new TreeMap<>();
    for (NamedType each :
        mapper.getSubtypeResolver().collectAndResolveSubtypesByClass(config, annotated)) {
      if (type.isTypeOrSuperTypeOf(each.getType())
          && ClassUtil.isConcrete(each.getType())
          && !isHidden.test(each.getType())) {
        subtypes.put(
            each.hasName() ? each.getName() : TypeGraph.nameOf(each.getType()),
            config.constructSpecializedType(type, each.getType()));
      }
    }
    return subtypes;
  }

  ObjectNode of(BeanPropertyDefinition property) {
    JsonFormat format = property.getPrimaryMember().getAnnotation(JsonFormat.class);
    if (format != null
        && !format.pattern().isEmpty()
        && Temporal.class.isAssignableFrom(property.getRawPrimaryType())) {
      return Schemas.text().put("description", "in the format " + format.pattern());
    }
    return TypeGraph.hasOwnForm(property.getPrimaryMember())
        ? Schemas.any()
        : of(property.getPrimaryType());
  }

  ObjectNode of(JavaType type) {
    Class<?> raw =
        type.isPrimitive() ? ClassUtil.wrapperType(type.getRawClass()) : type.getRawClass();
    if (raw == Boolean.class) {
      return Schemas.flag();
    } else if (INTEGERS.contains(raw)) {
      return Schemas.integer();
    } else if (Number.class.isAssignableFrom(raw)) {
      return Json.object().put("type", "number");
    } else if (type.isEnumType()) {
      JsonNode constants = mapper.valueToTree(raw.getEnumConstants());
      return (constants.path(0).isTextual() ? Schemas.text() : Schemas.any())
          .set("enum", constants);
    } else if (raw == LocalDate.class && !shown(DATE).equals(DATE.toString())) {
      return Schemas.text().put("description", "such as " + shown(DATE));
    } else if (FORMATS.containsKey(raw)) {
      return Schemas.text().put("format", FORMATS.get(raw));
    } else if (TEXTS.contains(raw) || raw.getName().startsWith("java.time.")) {
      return Schemas.text();
    } else if (raw == Optional.class
        || (type.isReferenceType() && !raw.getName().startsWith("java."))) {
      return of(type.containedTypeOrUnknown(0));
    } else if (enclosing.contains(type)) {
      return Schemas.any();
    }
    return new DerivedSchemas(
            mapper, languages, isHidden, listOf(Stream.concat(enclosing.stream(), Stream.of(type))))
        .composite(type);
  }

  /** Renders a value, whose form the type's modules may have changed. */
  private String shown(Object value) {
    return mapper.valueToTree(value).asText();
  }

  private ObjectNode composite(JavaType type) {
    if (type.isContainerType()) {
      ObjectNode content = of(type.getContentType());
      return type.isMapLikeType() ? Schemas.map(content) : Schemas.array(content);
    }
    BeanDescription bean = mapper.getDeserializationConfig().introspect(type);
    if (TypeGraph.hasOwnForm(bean)) {
      return Schemas.any();
    }
    return type.isRecordType() || (type.isConcrete() && Language.isCaseClass(type.getRawClass()))
        ? object(bean)
        : alternatives(bean);
  }

  private ObjectNode object(BeanDescription bean) {
    ObjectNode schema = Json.object().put("type", "object");
    for (BeanPropertyDefinition property : inputs(bean.getType())) {
      add(schema, property.getName(), of(property), !isOptional(property));
    }
    return schema;
  }

  private ObjectNode alternatives(BeanDescription bean) {
    ObjectNode schema = Schemas.any();
    JsonTypeInfo info = bean.getClassInfo().getAnnotation(JsonTypeInfo.class);
    if (info != null
        && info.use() == JsonTypeInfo.Id.NAME
        && info.include() == JsonTypeInfo.As.PROPERTY) {
      String tag =
          info.property().isEmpty() ? info.use().getDefaultPropertyName() : info.property();
      subtypes(bean.getType())
          .forEach((name, subtype) -> {
            ObjectNode one = of(subtype);
            add(one, tag, Schemas.oneOf(name), true);
            schema.withArrayProperty("oneOf").add(one);
          });
    }
    return schema;
  }

  private static void add(ObjectNode object, String name, ObjectNode field, boolean isRequired) {
    object.withObjectProperty("properties").set(name, field);
    if (isRequired) {
      object.withArrayProperty("required").add(name);
    }
  }
}
