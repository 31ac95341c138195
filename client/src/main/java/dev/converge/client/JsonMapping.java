package dev.converge.client;

import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import java.io.IOException;

/**
 * Converts between an application's classes and the JSON that nodes derive from them: records,
 * sealed interfaces, {@code Optional}, {@code java.time}, and {@code BigDecimal} with its scale.
 * Jackson's annotations apply. Unknown fields are ignored, so a class may declare only the fields
 * that it needs. Thread-safe, and slow to create, so keep an instance.
 */
public final class JsonMapping {
  /** The mapping for entity types without Jackson modules of their own. */
  public static final JsonMapping DEFAULT = withModules();

  private final ObjectMapper mapper;

  private JsonMapping(ObjectMapper mapper) {
    this.mapper = mapper;
  }

  /**
   * Returns the mapping for an entity type that was given these modules with its {@code
   * withModules}.
   */
  public static JsonMapping withModules(Module... modules) {
    ObjectMapper plain =
        JsonMapper.builder()
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
            .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
            .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
            .disable(SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
            .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
            .addModules(TimeForms.module(), OptionalForms.module(), RecordForms.module())
            .addModules(modules)
            .build();
    AnnotationIntrospector annotations = plain.getSerializationConfig().getAnnotationIntrospector();
    return new JsonMapping(
        plain
            .copy()
            .setAnnotationIntrospector(
                AnnotationIntrospector.pair(annotations, new SubtypeTags(plain))));
  }

  /** Returns the name of a command or subtype that no {@code @JsonSubTypes} names. */
  static String nameOf(Class<?> type) {
    JsonTypeName given = type.getAnnotation(JsonTypeName.class);
    String simple = type.getSimpleName();
    return given != null && !given.value().isEmpty()
        ? given.value()
        : Character.toLowerCase(simple.charAt(0)) + simple.substring(1);
  }

  private String commandName(Class<?> type) {
    SerializationConfig config = mapper.getSerializationConfig();
    return mapper
        .getSubtypeResolver()
        .collectAndResolveSubtypesByClass(
            config, config.introspectClassAnnotations(type).getClassInfo())
        .stream()
        .filter(it -> it.getType() == type && it.hasName())
        .map(NamedType::getName)
        .findFirst()
        .orElseGet(() -> nameOf(type));
  }

  /** Returns the request body of a command. */
  ObjectNode command(Object command) {
    ObjectNode body = mapper.createObjectNode();
    if (command instanceof Enum<?> constant) {
      Class<?> type = constant.getDeclaringClass();
      String suffix = type.getEnumConstants().length == 1 ? "" : "." + constant.name();
      return body.put("command", commandName(type) + suffix);
    }
    Class<?> type = command.getClass();
    if (command instanceof JsonNode
        || type.isAnonymousClass()
        || type.getName().startsWith("java.")
        || !(tree(command) instanceof ObjectNode fields)) {
      throw new IllegalArgumentException(
          type.getName()
              + " is not a command class; pass one of the entity type's records, or use"
              + " Command.of(name).with(field, value)");
    }
    if (fields.has("command")) {
      throw new IllegalArgumentException(
          type.getName()
              + " has a component named 'command', which is reserved for the command name;"
              + " rename it with @JsonProperty");
    }
    fields.removeIf(JsonNode::isNull);
    return body.put("command", commandName(type)).setAll(fields);
  }

  /** Converts a command, without the name of its own subtype. */
  private JsonNode tree(Object value) {
    SerializerProvider provider = mapper.getSerializerProviderInstance();
    try (TokenBuffer tokens = new TokenBuffer(mapper, false)) {
      provider.findValueSerializer(value.getClass(), null).serialize(value, tokens, provider);
      return mapper.readTree(tokens.asParser());
    } catch (IOException e) {
      throw new IllegalArgumentException(
          value.getClass().getName()
              + " cannot be converted to JSON; if its entity type has Jackson modules, pass them in"
              + " a JsonMapping. Cause: "
              + e.getMessage(),
          e);
    }
  }

  /** Converts a value of the class that a method of this client was asked for. */
  <T> T read(String what, JsonNode json, Class<T> type) {
    if (json.isMissingNode() || json.isNull()) {
      throw new IllegalStateException(
          what
              + " is absent from the response, for example because it was erased or the access"
              + " rules hide it; check the JSON before you convert it");
    }
    try {
      return mapper.treeToValue(json, type);
    } catch (IOException e) {
      throw new IllegalArgumentException(
          what
              + " does not fit "
              + type.getName()
              + "; use the entity type's own class, and pass its Jackson modules in a JsonMapping."
              + " Cause: "
              + e.getMessage(),
          e);
    }
  }
}
