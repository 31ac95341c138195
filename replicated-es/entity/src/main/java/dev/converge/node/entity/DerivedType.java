package dev.converge.node.entity;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import dev.converge.entity.internal.ActorClasses;
import dev.converge.entity.internal.StorableTypes;
import dev.converge.entity.internal.TypeCodecs;
import dev.converge.entity.internal.TypeCodecs.EntityClasses;
import dev.converge.entity.internal.codec.BoundSerializers;
import dev.converge.entity.internal.codec.Cbor;
import dev.converge.entity.internal.types.CodecSettings;
import dev.converge.entity.internal.types.TypeGraph;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Fields;
import dev.converge.pekko.EntityType;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A {@link HostedType} whose JSON representation is derived from the entity's classes. Commands
 * must be a record, or a sealed interface of records: {@code record SetTitle(String title)} is
 * represented as {@code {"command": "setTitle", "title": "..."}}. Every component is required and
 * non-null unless it is an {@code Optional}. Jackson annotations are supported. {@linkplain
 * EntityType#internal Internal} commands are omitted.
 *
 * <p>Applications call {@link HostedType#of}. A plugin subclasses this class and adds a no-argument
 * constructor. Thread-safe.
 *
 * @param <C> the command type
 * @param <E> the event type
 * @param <S> the state type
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
  private final Supplier<Forms<C>> forms;
  private final EntityClasses classes;

  private record Forms<C>(
      DerivedCommands<C> commands,
      TypeGraph events,
      TypeGraph states,
      Supplier<ObjectMapper> stateReader) {}

  /**
   * Derives the JSON representations of {@code type}.
   *
   * @throws IllegalArgumentException if its commands cannot be deserialized; the message explains
   *     what to change
   */
  protected DerivedType(EntityType<C, E, S> type) {
    this.type = type;
    this.classes = EntityClasses.of(type);
    this.forms = TypeCodecs.settingsOf(type).lazily(this::derive);
    // An actor type may get further modules from its node, which then derives the forms.
    if (ActorClasses.of(type) == null) {
      var unused = forms.get();
    }
  }

  private Forms<C> derive() {
    boolean ofActor = ActorClasses.of(type) != null;
    var unused = StorableTypes.check(type);
    DerivedCommands<C> commands = new DerivedCommands<>(type, classes.commands(), ofActor);
    TypeGraph events =
        rendering(classes.events(), ofActor || type.events() instanceof Cbor, "events");
    TypeGraph states = rendering(classes.states(), ofActor, "states");
    return new Forms<>(
        commands, events, states, CodecSettings.NONE.lazily(() -> states.stateMapper(true)));
  }

  /** Clients rely on the JSON of open types without "@type", where that could be served before. */
  private TypeGraph rendering(JavaType root, boolean namesNested, String what) {
    TypeGraph.Use use = namesNested ? TypeGraph.Use.RENDERING : TypeGraph.Use.PLAIN_RENDERING;
    return TypeGraph.of(WRITING, root, use, TypeCodecs.settingsOf(type))
        .requireJackson2("The " + what + " of '" + type.name() + "'");
  }

  private ObjectMapper states() {
    return forms.get().states().mapper();
  }

  @Override
  public EntityType<C, E, S> type() {
    return type;
  }

  @Override
  public C command(String name, Fields fields) {
    return forms.get().commands().read(name, fields);
  }

  @Override
  public JsonNode commandJson(C command) {
    return forms.get().commands().write(command);
  }

  @Override
  public List<String> commands() {
    return forms.get().commands().names();
  }

  @Override
  public ObjectNode stateSchema() {
    return new DerivedSchemas(forms.get().states()).of(forms.get().states().root());
  }

  @Override
  public JsonNode state(S state) {
    return tree(forms.get().states(), state);
  }

  @Override
  public S parseState(JsonNode state) {
    String cause = "it is null";
    try {
      S parsed =
          forms.get().stateReader().get().readerFor(forms.get().states().root()).readValue(state);
      if (parsed != null) {
        return parsed;
      }
    } catch (IOException e) {
      cause = e instanceof JsonMappingException wrong ? complaint(wrong) : e.toString();
    }
    throw new BadInputException("the state does not fit type '" + type.name() + "': " + cause);
  }

  private String complaint(JsonMappingException e) {
    String path = DerivedCommands.path(e);
    return (path.isEmpty() ? "it " : "field '" + path + "' ")
        + DerivedCommands.complaint(e, states(), new DerivedSchemas(forms.get().states()));
  }

  @Override
  public JsonNode event(E event) {
    return tree(forms.get().events(), event);
  }

  /**
   * Writes a generic value by its declared type, without which the elements of a list would lose
   * their {@code @type}.
   */
  private JsonNode tree(TypeGraph graph, Object value) {
    ObjectMapper mapper = graph.mapper();
    JavaType declared = graph.root();
    try (TokenBuffer tokens = new TokenBuffer(mapper, false)) {
      (declared.hasGenericTypes() ? mapper.writerFor(declared) : mapper.writer())
          .writeValue(tokens, value);
      return mapper.readTree(tokens.asParser());
    } catch (IOException e) {
      JsonNode serialized =
          new BoundSerializers(TypeCodecs.settingsOf(type).actors(), declared).tree(value);
      if (serialized != null) {
        return serialized;
      }
      throw new IllegalStateException(
          declared.toCanonical()
              + " cannot be serialized to JSON: make it a record, annotate its fields"
              + " with @JsonProperty, or give the type a Jackson module with withModules",
          e);
    }
  }
}
