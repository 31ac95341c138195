package dev.converge.node.entity;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import dev.converge.node.json.Fields;
import dev.converge.pekko.EntityClasses;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.wire.TypeGraph;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * A {@link HostedType} whose JSON follows from the entity's own classes. Commands are a record, or
 * a sealed interface of records: {@code record SetTitle(String title)} is {@code {"command":
 * "setTitle", "title": "..."}}. Every component is required and not null, unless it is an {@code
 * Optional}. Jackson's annotations apply.
 *
 * <p>Programs call {@link HostedType#of}. A plug-in extends this class by a constructor without
 * arguments. Thread-safe.
 *
 * @param <C> commands
 * @param <E> events
 * @param <S> states
 */
public class DerivedType<C, E, S> implements HostedType<C, E, S> {
  private static final ObjectMapper WRITING =
      JsonMapper.builder()
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .withConfigOverride(
              Optional.class,
              optional ->
                  optional.setIncludeAsProperty(
                      JsonInclude.Value.construct(JsonInclude.Include.NON_ABSENT, null)))
          .build();

  private final EntityType<C, E, S> type;
  private final DerivedCommands<C> commands;
  private final ObjectMapper events;
  private final ObjectMapper states;
  private final EntityClasses classes;

  /**
   * Derives the forms of {@code type}.
   *
   * @throws IllegalArgumentException if its commands cannot be read; the message says what to
   *     change
   */
  protected DerivedType(EntityType<C, E, S> type) {
    this.type = type;
    this.classes = EntityClasses.of(type);
    this.commands = new DerivedCommands<>(type.name(), classes.commands());
    this.events = new TypeGraph(WRITING, classes.events()).mapper();
    this.states = new TypeGraph(WRITING, classes.states()).mapper();
  }

  @Override
  public EntityType<C, E, S> type() {
    return type;
  }

  @Override
  public C command(String name, Fields fields) {
    return commands.read(name, fields);
  }

  @Override
  public List<String> commands() {
    return commands.names();
  }

  @Override
  public ObjectNode stateSchema() {
    return new DerivedSchemas(states).of(classes.states());
  }

  @Override
  public JsonNode state(S state) {
    return tree(states, classes.states(), state);
  }

  @Override
  public JsonNode event(E event) {
    return tree(events, classes.events(), event);
  }

  /**
   * Writes a generic value by its declared type, without which the elements of a list would lose
   * their {@code @type}.
   */
  private static JsonNode tree(ObjectMapper mapper, JavaType declared, Object value) {
    try (TokenBuffer tokens = new TokenBuffer(mapper, false)) {
      (declared.hasGenericTypes() ? mapper.writerFor(declared) : mapper.writer())
          .writeValue(tokens, value);
      return mapper.readTree(tokens.asParser());
    } catch (IOException e) {
      throw new IllegalStateException(
          declared.toCanonical()
              + " cannot be shown as JSON: make it a record, or annotate its fields with @JsonProperty",
          e);
    }
  }
}
