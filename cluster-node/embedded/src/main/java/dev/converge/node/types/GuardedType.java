package dev.converge.node.types;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.engine.fold.UserCodeException;
import dev.converge.engine.internal.fold.UserCode;
import dev.converge.entity.internal.StoredStates;
import dev.converge.entity.internal.builtin.Document;
import dev.converge.entity.internal.builtin.DocumentType;
import dev.converge.entity.internal.builtin.KeyedJson;
import dev.converge.entity.internal.json.Form;
import dev.converge.node.entity.DerivedType;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Fields;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.EntityType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A served type whose parsing and rendering fail with a {@link UserCodeException}, whatever they
 * throw. They run on Pekko's threads, where an error would end the JVM. It also hides internal
 * commands from HTTP and from devices.
 */
public final class GuardedType<C, E, S> implements HostedType<C, E, S> {
  private final HostedType<C, E, S> served;
  private final EntityType<C, E, S> type;

  private GuardedType(HostedType<C, E, S> served) {
    this.served = served;
    this.type = served.type();
  }

  /** Returns a guarded view of a type. */
  public static <C, E, S> HostedType<C, E, S> of(HostedType<C, E, S> served) {
    return new GuardedType<>(served);
  }

  /** Works like {@link KeyedJson#of}, which cannot recognize a type behind its guard. */
  public static <S> @Nullable KeyedJson<?> keyed(
      HostedType<?, ?, S> type, S state, boolean isCodec) {
    return type instanceof GuardedType<?, ?, S> guarded
        ? keyed(guarded.served, state, isCodec)
        : KeyedJson.of(type, state, isCodec);
  }

  /** Returns whether the JSON of a type's states is derived from their classes. */
  public static boolean isDerived(HostedType<?, ?, ?> type) {
    return type instanceof GuardedType<?, ?, ?> guarded
        ? isDerived(guarded.served)
        : Stream.of(type.getClass().getMethods())
            .filter(method -> method.getName().equals("state"))
            .allMatch(method -> method.getDeclaringClass() == DerivedType.class);
  }

  /** Works like {@link DocumentType#hasExpired} for any type, also behind its guard. */
  public static <S> boolean hasExpired(HostedType<?, ?, S> type, S state) {
    return type instanceof GuardedType<?, ?, S> guarded
        ? hasExpired(guarded.served, state)
        : type instanceof DocumentType documents && documents.hasExpired((Document.State) state);
  }

  @Override
  public EntityType<C, E, S> type() {
    return type;
  }

  @Override
  public C command(String name, Fields fields) {
    C command = parsed("parsing a command", () -> served.command(name, fields));
    // A derived type does not parse internal commands, but a custom parser may.
    if (type.isInternal(command.getClass())) {
      throw HostedType.unknownCommand(type.name(), name, String.join(", ", commands()));
    }
    return command;
  }

  @Override
  public JsonNode commandJson(C command) {
    return served.commandJson(command);
  }

  @Override
  public C madeAt(C command, long millis) {
    return parsed("setting the time of a command", () -> served.madeAt(command, millis));
  }

  @Override
  public E event(Fields fields) {
    return parsed("parsing an event", () -> served.event(fields));
  }

  @Override
  public S parseState(JsonNode state) {
    return parsed("parsing a state", () -> served.parseState(state));
  }

  @Override
  public List<String> commands() {
    return rendered("listing the commands", served::commands).stream()
        .filter(name -> !isInternal(name))
        .toList();
  }

  /** Parses an example, because only the parser knows the class that a name stands for. */
  private boolean isInternal(String name) {
    if (!type.hasInternalCommands()) {
      return false;
    }
    List<C> examples = new ArrayList<>();
    Form.of(
        fields -> examples.add(parsed("parsing a command", () -> served.command(name, fields))));
    return examples.stream().anyMatch(example -> type.isInternal(example.getClass()));
  }

  @Override
  public ObjectNode stateSchema() {
    return rendered("describing the state", served::stateSchema);
  }

  @Override
  public JsonNode state(S state) {
    return rendered("rendering a state", () -> served.state(state));
  }

  @Override
  public JsonNode event(E event) {
    return rendered("rendering an event", () -> served.event(event));
  }

  /** Passes on the exceptions by which a parser rejects its input. */
  private <T> T parsed(String step, Supplier<T> code) {
    try {
      return code.get();
    } catch (BadInputException | IllegalArgumentException | CommandRefusedException e) {
      throw e;
    } catch (Throwable e) {
      throw failure(step, e);
    }
  }

  private <T> T rendered(String step, Supplier<T> code) {
    try {
      return code.get();
    } catch (Throwable e) {
      throw failure(step, e);
    }
  }

  private UserCodeException failure(String step, Throwable thrown) {
    return UserCode.failure(step + " of type '" + type.name() + "'", thrown);
  }

  /** Returns the fields of the state that its derived JSON omits. */
  public List<String> omittedFields() {
    return served instanceof DerivedType ? StoredStates.fieldsWithoutGetter(type) : List.of();
  }
}
