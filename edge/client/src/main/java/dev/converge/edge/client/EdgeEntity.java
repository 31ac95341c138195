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

/** An entity on a device. Thread-safe. */
public class EdgeEntity {
  final EdgeClient client;
  final EntityName name;
  final Handling handling;

  EdgeEntity(EdgeClient client, EntityName name, Handling handling) {
    this.client = client;
    this.name = name;
    this.handling = handling;
  }

  /** Returns its id. */
  public String id() {
    return name.id();
  }

  /** Returns a handle on the same entity whose writes have this priority. */
  public EdgeEntity priority(Priority priority) {
    return new EdgeEntity(
        client, name, new Handling(priority, handling.coalesces(), handling.needs()));
  }

  /**
   * Returns a handle on the same entity whose writes wait until a node has taken {@code needed},
   * and are refused if that is.
   */
  public EdgeEntity after(Written needed) {
    return new EdgeEntity(
        client, name, new Handling(handling.priority(), handling.coalesces(), needed.number()));
  }

  /**
   * Stores a command and shows it at once; it reaches the cluster when that can be reached.
   *
   * @param command as {@code POST /v1/entities/{type}/{id}} takes it
   * @throws RefusedException if it breaks a rule of the type, or a limit of size or of values
   * @throws dev.converge.edge.client.store.StoreException if it cannot be stored
   */
  public Written write(JsonNode command) {
    return client.writes.write(name, handling, command);
  }

  /**
   * Joins the room of this entity: see who else has it open, and where their cursors are.
   *
   * @param state anything for the others to see, of at most 1,024 bytes as JSON
   * @param watcher called with all others whenever they change, on a thread of the client's
   */
  public EdgeRoom join(Object state, Consumer<List<Frame.Peer>> watcher) {
    JsonNode first = EdgeRoom.checked(state);
    EdgeRoom room =
        new EdgeRoom(
            client.loop,
            name,
            client.listen(
                news -> {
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
   * Returns why this entity does not sync: it is denied or erased, its latest state is unreadable,
   * or the gateway does not know its type.
   */
  public Optional<SyncError> error() {
    return Optional.ofNullable(client.reads.error(name));
  }

  /** Reads at the level configured for this type; see {@link EdgeConfig#read}. */
  public CompletableFuture<View> read() {
    return client.reads.read(name);
  }

  /**
   * Reads at the given level. Fails with an {@link OfflineException} if the level cannot be met.
   */
  public CompletableFuture<View> read(ReadLevel level) {
    return client.reads.read(name, level);
  }

  /**
   * Calls with each new view, on a thread of the client's, until the result is run. Views that come
   * in quick succession may be told as one.
   */
  public Runnable watch(Consumer<View> watcher) {
    return client.listen(
        news -> {
          if (news instanceof News.Changed changed && changed.entity().equals(name)) {
            watcher.accept(view());
          }
        });
  }

  /** Returns the token of the confirmed state, for {@link ReadLevel#causal} elsewhere. */
  public String token() {
    return client.reads.token(name);
  }
}
