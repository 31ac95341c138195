package dev.converge.node.entity;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.exc.InvalidNullException;
import com.fasterxml.jackson.databind.exc.InvalidTypeIdException;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.exc.ValueInstantiationException;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.type.LogicalType;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import dev.converge.entity.internal.TypeCodecs;
import dev.converge.entity.internal.types.CodecSettings;
import dev.converge.entity.internal.types.Language;
import dev.converge.entity.internal.types.ReplyRefs;
import dev.converge.entity.internal.types.TypeGraph;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.pekko.EntityType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads commands into a user's records, strictly: a null that slipped into an event would fail at
 * every replica, for ever. Thread-safe.
 */
final class DerivedCommands<C> {
  private static final ObjectMapper STRICT =
      JsonMapper.builder()
          .addModules(ExactNumbers.module(), PatternedDates.module())
          .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .enable(DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
          .defaultSetterInfo(JsonSetter.Value.construct(Nulls.FAIL, Nulls.FAIL))
          .withConfigOverride(
              Optional.class,
              optional -> optional.setSetterInfo(JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY)))
          .withCoercionConfig(
              LogicalType.Textual,
              text ->
                  text.setCoercion(CoercionInputShape.Integer, CoercionAction.Fail)
                      .setCoercion(CoercionInputShape.Float, CoercionAction.Fail)
                      .setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail))
          .withCoercionConfigDefaults(
              all -> all.setCoercion(CoercionInputShape.EmptyString, CoercionAction.Fail))
          .build();

  /** A field; one that {@code hasDefault} is left out if it is absent. */
  private record Field(String name, boolean isOptional, boolean hasDefault, ObjectNode schema) {}

  private record Command(JavaType type, List<Field> fields, @Nullable Object constant) {}

  private final String entityType;
  private final ObjectMapper mapper;
  private final Supplier<ObjectMapper> writer;
  private final DerivedSchemas schemas;
  private final Map<String, Command> commands = new TreeMap<>();

  DerivedCommands(EntityType<C, ?, ?> owner, JavaType root, boolean ofActor) {
    this.entityType = owner.name();
    Predicate<Class<?>> isInternal = owner::isInternal;
    TypeGraph.Use use = ofActor ? TypeGraph.Use.ACTOR_COMMANDS : TypeGraph.Use.COMMANDS;
    TypeGraph graph =
        TypeGraph.of(STRICT, root, use, TypeCodecs.settingsOf(owner))
            .requireReadable("The commands of '" + entityType + "'");
    this.writer = CodecSettings.NONE.lazily(() -> writer(graph));
    ObjectMapper plain = graph.mapper();
    if (!graph.isPlain()) {
      plain = plain.copy();
      for (Class<?> optional : graph.optionals()) {
        plain
            .configOverride(optional)
            .setSetterInfo(JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY));
      }
    }
    Map<String, JavaType> all = new TreeMap<>();
    if (root.isAbstract()) {
      all.putAll(new DerivedSchemas(graph).subtypes(root));
    }
    if (all.isEmpty()) {
      all.put(TypeGraph.nameOf(root.getRawClass()), root);
    }
    boolean hasInternal = all.values().removeIf(type -> isInternal.test(type.getRawClass()));
    this.mapper = hasInternal ? without(plain, isInternal) : plain;
    this.schemas = new DerivedSchemas(mapper, graph.languages(), isInternal);
    all.forEach((name, type) -> add(name, type, root.isAbstract()));
  }

  /**
   * Returns a mapper that omits what a node does not read: computed properties and reply targets.
   */
  private static ObjectMapper writer(TypeGraph graph) {
    SimpleModule module = new SimpleModule("converge-without-replies");
    module.setSerializerModifier(
        new BeanSerializerModifier() {
          @Override
          public List<BeanPropertyWriter> changeProperties(
              SerializationConfig config, BeanDescription bean, List<BeanPropertyWriter> all) {
            all.removeIf(it -> ReplyRefs.isRef(it.getType().getRawClass()));
            return all;
          }
        });
    return graph
        .stateMapper(false)
        .copy()
        .registerModule(module)
        .configure(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES, false);
  }

  private static ObjectMapper without(ObjectMapper mapper, Predicate<Class<?>> isInternal) {
    SimpleModule module = new SimpleModule("converge-internal-commands");
    module.setDeserializerModifier(new InternalCommands(isInternal));
    return mapper.copy().registerModule(module);
  }

  private void add(String name, JavaType type, boolean isSubtype) {
    Object[] constants = type.getRawClass().getEnumConstants();
    if (isSubtype && constants != null) {
      for (Object constant : constants) {
        String suffix = constants.length == 1 ? "" : "." + ((Enum<?>) constant).name();
        commands.put(name + suffix, new Command(type, List.of(), constant));
      }
      return;
    }
    if (!type.isRecordType()
        && !(type.isConcrete()
            && (isSubtype || Language.of(type.getRawClass()) != Language.JAVA))) {
      throw new IllegalArgumentException(
          "The commands of '"
              + entityType
              + "' must be a record or a sealed interface of records to be served over"
              + " HTTP, but "
              + type.toCanonical()
              + " is neither. Wrap it in a record, or implement HostedType");
    }
    List<Field> fields = new ArrayList<>();
    for (BeanPropertyDefinition property : schemas.inputs(type)) {
      if (property.getName().equals("command")) {
        throw new IllegalArgumentException(
            type.toCanonical()
                + " has a component named 'command', which is reserved for the command name"
                + " in HTTP requests: rename it with @JsonProperty");
      }
      fields.add(
          new Field(
              property.getName(),
              schemas.isOptional(property),
              !property.getPrimaryType().isReferenceType()
                  && property.getRawPrimaryType() != Optional.class,
              schemas.of(property)));
    }
    commands.put(name, new Command(type, fields, null));
  }

  List<String> names() {
    return List.copyOf(commands.keySet());
  }

  @SuppressWarnings("unchecked") // Every command's type is a subtype of C.
  C read(String name, Fields fields) {
    Command command = commands.get(name);
    if (command == null) {
      throw HostedType.unknownCommand(entityType, name, String.join(", ", names()));
    }
    if (command.constant() != null) {
      return (C) command.constant();
    }
    ObjectNode given = Json.object();
    for (Field field : command.fields()) {
      JsonNode value =
          field.isOptional()
              ? fields.anyIfPresent(field.name(), field::schema)
              : fields.any(field.name(), field::schema);
      if (value != null || !field.hasDefault()) {
        given.set(field.name(), value);
      }
    }
    try (JsonParser parser = mapper.treeAsTokens(given)) {
      parser.nextToken();
      // The record's own deserializer, as readValue would look for the name of the subtype again.
      DeserializationContext context =
          ((DefaultDeserializationContext) mapper.getDeserializationContext())
              .createInstance(mapper.getDeserializationConfig(), parser, null);
      return (C)
          context
              .findContextualValueDeserializer(command.type(), null)
              .deserialize(parser, context);
    } catch (JsonMappingException e) {
      String path = path(e);
      String what = "command '" + name + "' " + complaint(e, mapper, schemas);
      throw path.isEmpty()
          ? new BadInputException(what)
          : new BadInputException("field '" + path + "' of " + what, path);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read an in-memory JSON tree", e);
    }
  }

  /** Returns the request body that {@link #read} turns into {@code value}. */
  ObjectNode write(C value) {
    for (Map.Entry<String, Command> entry : commands.entrySet()) {
      Command command = entry.getValue();
      if (value.equals(command.constant())) {
        return Json.object().put("command", entry.getKey());
      } else if (command.constant() == null && command.type().hasRawClass(value.getClass())) {
        ObjectNode body = Json.object().put("command", entry.getKey());
        JsonNode all = fieldsOf(value, command.type());
        for (Field field : command.fields()) {
          if (all.hasNonNull(field.name())) {
            body.set(field.name(), all.get(field.name()));
          }
        }
        return body;
      }
    }
    throw new IllegalArgumentException(
        value.getClass().getName()
            + " is not a command that clients can send to entity type '"
            + entityType
            + "'; use one of "
            + String.join(", ", names()));
  }

  private JsonNode fieldsOf(C value, JavaType type) {
    ObjectMapper writing = writer.get();
    SerializerProvider provider = writing.getSerializerProviderInstance();
    try (TokenBuffer tokens = new TokenBuffer(writing, false)) {
      provider.findValueSerializer(type, null).serialize(value, tokens, provider);
      return writing.readTree(tokens.asParser());
    } catch (IOException e) {
      throw new IllegalArgumentException(
          type.toCanonical()
              + " cannot be converted to JSON; give entity type '"
              + entityType
              + "' a Jackson module for its components with withModules. Cause: "
              + e.getMessage(),
          e);
    }
  }

  static String path(JsonMappingException e) {
    return e.getPath().stream()
        .map(step ->
            step.getFieldName() == null ? String.valueOf(step.getIndex()) : step.getFieldName())
        .collect(Collectors.joining("."));
  }

  /** Words the error for a client, who knows neither the Java classes nor Jackson. */
  static String complaint(JsonMappingException e, ObjectMapper mapper, DerivedSchemas schemas) {
    if (e instanceof ValueInstantiationException && e.getCause() != null) {
      return "is invalid: " + e.getCause().getMessage();
    } else if (e instanceof InvalidNullException) {
      return "is missing or null";
    } else if (e instanceof UnrecognizedPropertyException unknown) {
      return "is unknown; known fields: " + unknown.getKnownPropertyIds();
    } else if (e instanceof InvalidTypeIdException subtype) {
      return "must match the schema " + schemas.of(subtype.getBaseType());
    } else if (e instanceof MismatchedInputException wrong && wrong.getTargetType() != null) {
      return "must match the schema " + schemas.of(mapper.constructType(wrong.getTargetType()));
    }
    return "cannot be read: " + e.getOriginalMessage();
  }
}
