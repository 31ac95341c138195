package dev.converge.node.entity;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.engine.fold.UserCode;
import dev.converge.engine.fold.UserCodeException;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Fields;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.EntityType;
import java.util.List;
import java.util.function.Supplier;

/**
 * A served type whose parsing and rendering fail with a {@link UserCodeException}, whatever they
 * throw. They run on Pekko's threads, where an error would end the JVM.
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

  @Override
  public EntityType<C, E, S> type() {
    return type;
  }

  @Override
  public C command(String name, Fields fields) {
    return parsed("parsing a command", () -> served.command(name, fields));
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
  public List<String> commands() {
    return rendered("listing the commands", served::commands);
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
}
