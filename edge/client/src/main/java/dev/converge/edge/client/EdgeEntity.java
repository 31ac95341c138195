package dev.converge.edge.client;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Handling;
import dev.converge.edge.client.core.News;
import dev.converge.edge.client.core.Priority;
import dev.converge.edge.client.core.SyncError;
import dev.converge.edge.protocol.Frame;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A handle to an entity stored on a device. Thread-safe. */
public class EdgeEntity {
  final EdgeClient client;
  final EntityName name;
  final Handling handling;

  EdgeEntity(EdgeClient client, EntityName name, Handling handling) {
    this.client = client;
    this.name = name;
    this.handling = handling;
  }

  /** Returns the entity id. */
  public String id() {
    return name.id();
  }

  /** Returns a handle to the same entity whose writes have the given priority. */
  public EdgeEntity priority(Priority priority) {
    return new EdgeEntity(
        client, name, new Handling(priority, handling.coalesces(), handling.needs()));
  }

  /**
   * Returns a handle to the same entity whose writes depend on {@code needed}. They are sent only
   * after a node has accepted that write, and are refused if it is refused.
   */
  public EdgeEntity after(Written needed) {
    return new EdgeEntity(
        client, name, new Handling(handling.priority(), handling.coalesces(), needed.number()));
  }

  /**
   * Stores a command and applies it to the local view immediately. The command is uploaded when the
   * cluster is reachable.
   *
   * @param command the command, in the format of {@code POST /v1/entities/{type}/{id}}
   * @throws RefusedException if the command violates a rule of the entity type, is too large, or
   *     contains an invalid value
   * @throws dev.converge.edge.client.store.StoreException if the command cannot be stored
   */
  public Written write(JsonNode command) {
    return client.write(name, handling, command);
  }

  /**
   * Joins this entity's presence room, whose members share transient state such as cursor
   * positions.
   *
   * @param state the state to share with the other members, at most 1,024 bytes as JSON
   * @param watcher called on a client thread with all other members whenever they change
   */
  public EdgeRoom join(Object state, Consumer<List<Frame.Peer>> watcher) {
    JsonNode first = EdgeRoom.checked(state);
    EdgeRoom room =
        new EdgeRoom(
            client.loop,
            name,
            client.listen(news -> {
              if (news instanceof News.Peers peers && peers.room().equals(name)) {
                watcher.accept(peers.peers());
              }
            }));
    room.announce(first);
    return room;
  }

  /** Returns the local state, including this device's writes. */
  public View view() {
    return client.reads.view(name);
  }

  /**
   * Returns the reason why this entity does not sync, if any: access is denied, the entity was
   * erased, its latest state cannot be decoded, or the gateway does not support its type.
   */
  public Optional<SyncError> error() {
    return Optional.ofNullable(client.reads.error(name));
  }

  /**
   * Reads the entity at the consistency level configured for its type. See {@link EdgeConfig#read}.
   */
  public CompletableFuture<View> read() {
    return client.reads.read(name);
  }

  /**
   * Reads the entity at the given consistency level. The future fails with an {@link
   * OfflineException} if the level cannot be met.
   */
  public CompletableFuture<View> read(ReadLevel level) {
    return client.reads.read(name, level);
  }

  /**
   * Calls {@code watcher} on a client thread with the new view after each change. Changes in quick
   * succession may be combined. Run the returned {@code Runnable} to stop watching.
   */
  public Runnable watch(Consumer<View> watcher) {
    return client.listen(news -> {
      if (news instanceof News.Changed changed && changed.entity().equals(name)) {
        watcher.accept(view());
      }
    });
  }

  /**
   * Returns the session token of the confirmed state. Pass it to {@link ReadLevel#causal} on
   * another client.
   */
  public String token() {
    return client.reads.token(name);
  }
}
