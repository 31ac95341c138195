package dev.converge.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** The entities of one type. Thread-safe. */
public final class EntityClient {
  private final Transport transport;
  private final Session session;
  private final String type;

  EntityClient(Transport transport, Session session, String type) {
    this.transport = transport;
    this.session = session;
    this.type = type;
  }

  private String path() {
    return "/v1/entities/" + Transport.id(type);
  }

  private String path(String id) {
    return path() + "/" + Transport.id(id);
  }

  /** Calls {@link #run(String, Command, Write)} at the node that answers first. */
  public CompletionStage<Entity> run(String id, Command command) {
    return run(id, command, Write.LOCAL);
  }

  /**
   * Runs a command, after all that this session has seen; it counts once, however often it had to
   * be sent.
   *
   * @return the entity after it; fails with a {@link ProblemException} of status 422 if the entity
   *     refuses, of 503 if it stands and is not on as many replicas as asked for in time
   */
  public CompletionStage<Entity> run(String id, Command command, Write write) {
    return seen(
        transport
            .request("POST", path(id), "write=" + write.level())
            .level(write.level())
            .body(command.body())
            .after(session)
            .key(write.key().orElseGet(transport::newKey)));
  }

  /**
   * Runs a command as made by somebody who saw just this of the entity: what has come since is
   * concurrent with it, and conflicts are found. For edits that were made offline, or on a screen
   * that others overtook.
   *
   * @param seen as a node has shown it
   */
  public CompletionStage<Entity> runAsOf(Entity seen, Command command, Write write) {
    return seen(
        transport
            .request("POST", path(seen.id()), "seen=context&write=" + write.level())
            .level(write.level())
            .body(command.body())
            .session(session)
            .context(seen.context())
            .key(write.key().orElseGet(transport::newKey)));
  }

  /** Calls {@link #batch(List, Write)} at the node that answers first. */
  public CompletionStage<List<BatchResult>> batch(List<Queued> commands) {
    return batch(commands, Write.LOCAL);
  }

  /**
   * Runs up to 1,000 commands: those to one entity in their order, those to several side by side.
   * What one cannot do, the next still tries. For imports, and for what was queued offline.
   *
   * @param write its level counts for each; names are those of the commands
   * @return what each has come to
   * @throws IllegalArgumentException if {@code write} has a name
   */
  public CompletionStage<List<BatchResult>> batch(List<Queued> commands, Write write) {
    if (write.key().isPresent()) {
      throw new IllegalArgumentException(
          "each command of a batch has a name of its own; give it to Queued, not to Write");
    }
    ObjectNode body = Transport.JSON.createObjectNode();
    ArrayNode all = body.putArray("commands");
    for (Queued one : commands) {
      String key = one.idempotencyKey();
      all.addObject()
          .put("id", one.id())
          .put("key", key == null ? transport.newKey() : key)
          .set("body", one.command().body());
    }
    return Later.map(
        transport
            .request("POST", path(), "write=" + write.level())
            .level(write.level())
            .body(body)
            .after(session)
            .repeatable()
            .send(),
        answer -> BatchResult.of(answer.body().path("results")));
  }

  /** Reads the entity, reflecting everything that this session has seen. */
  public CompletionStage<Entity> get(String id) {
    return get(id, session.tokens().isEmpty() ? Read.LOCAL : Read.SESSION);
  }

  /** Reads the entity; one without events has its empty state. */
  public CompletionStage<Entity> get(String id, Read read) {
    Read level = read == Read.SESSION && session.tokens().isEmpty() ? Read.LOCAL : read;
    return seen(
        transport
            .request("GET", path(id), "consistency=" + level.word())
            .level(level.word())
            .after(session));
  }

  private static CompletionStage<Entity> seen(Request request) {
    return Later.map(request.send(), Entity::of);
  }

  /** Returns a page of the history: the answer of {@code GET .../history}. */
  public CompletionStage<JsonNode> history(String id, int from, int limit) {
    return Later.map(
        transport.request("GET", path(id) + "/history", "from=" + from + "&limit=" + limit).send(),
        Request.Answer::body);
  }

  /**
   * Erases an entity with its history, everywhere and for good. Whatever is asked of it then fails
   * with a {@link ProblemException} of status 410.
   *
   * @param reason for the record, 1 to 500 characters; it is kept, so it names nobody
   * @return when, by whom and why: of an entity that was erased before, that first time
   */
  public CompletionStage<JsonNode> erase(String id, String reason) {
    return Later.map(
        transport
            .request("POST", path(id) + "/erase", "")
            .body(Transport.JSON.createObjectNode().put("reason", reason))
            .repeatable()
            .send(),
        answer -> answer.body().path("erased"));
  }

  /**
   * Returns the ids that a node knows, sorted.
   *
   * @param after the last of the page before; empty for the first page
   */
  public CompletionStage<List<String>> ids(String prefix, String after, int limit) {
    return Later.map(
        transport.request("GET", path(), Transport.page(prefix, after, limit)).send(),
        answer -> {
          List<String> ids = new ArrayList<>();
          answer.body().path("ids").forEach(one -> ids.add(one.asText()));
          return ids;
        });
  }

  /**
   * Follows an entity: as it is now, then after each change. Of changes in quick succession the
   * last one comes. It begins with all that this session has seen of the entity, if a node that has
   * it can be reached at once.
   *
   * @param listener called by one thread at a time; may block
   */
  public Subscription watch(String id, Consumer<Entity> listener) {
    return EventReader.start(
        transport,
        path(id) + "/changes",
        "",
        Follower.of(node -> listener.accept(Entity.of(node))),
        transport.whoHas(session, path(id), "consistency"));
  }
}
