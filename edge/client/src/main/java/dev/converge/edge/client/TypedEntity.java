package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Handling;
import dev.converge.edge.client.core.Priority;
import dev.converge.node.entity.HostedType;
import java.util.function.Consumer;

/**
 * A handle to an entity of a custom type, with the type's own classes. Thread-safe.
 *
 * @param <C> the command type
 * @param <S> the state type
 */
public final class TypedEntity<C, S> extends EdgeEntity {
  private final HostedType<C, ?, S> type;

  TypedEntity(EdgeClient client, EntityName name, Handling handling, HostedType<C, ?, S> type) {
    super(client, name, handling);
    this.type = type;
  }

  @Override
  public TypedEntity<C, S> priority(Priority priority) {
    return new TypedEntity<>(client, name, super.priority(priority).handling, type);
  }

  @Override
  public TypedEntity<C, S> after(Written needed) {
    return new TypedEntity<>(client, name, super.after(needed).handling, type);
  }

  /** Works like {@link #write(JsonNode)}, for one of the type's commands. */
  public Written write(C command) {
    JsonNode json;
    try {
      json = type.commandJson(command);
    } catch (IllegalArgumentException e) {
      throw Commands.invalid(e.getMessage());
    }
    return write(json);
  }

  /**
   * Returns the local state, including this device's writes.
   *
   * @throws IllegalStateException if access to the entity is denied, or it was erased
   */
  public S state() {
    return client.state(type.type(), view());
  }

  /**
   * Works like {@link #watch}, and passes the state. The watcher is not called when access is
   * denied or the entity is erased.
   */
  public Runnable watchState(Consumer<S> watcher) {
    return watch(view -> {
      if (!view.value().isNull()) {
        watcher.accept(client.state(type.type(), view));
      }
    });
  }
}
