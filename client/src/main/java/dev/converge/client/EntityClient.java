package dev.converge.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** A client for the entities of one type. Thread-safe. */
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

  /** Calls {@link #run(String, Command, Write)} with {@link Write#DEFAULT}. */
  public CompletionStage<Entity> run(String id, Command command) {
    return run(id, command, Write.DEFAULT);
  }

  /**
   * Runs a command on a state that includes everything this session has observed. Retries are
   * deduplicated, so the command takes effect at most once.
   *
   * @return the entity after the command; fails with a {@link ProblemException} of status 422 if
   *     the entity rejects the command, or of status 503 if the command was committed but did not
   *     reach the requested number of replicas in time (see {@link ProblemException#stands})
   */
  public CompletionStage<Entity> run(String id, Command command, Write write) {
    return seen(request(id, command, write));
  }

  /** Runs a command with {@link Write#FINAL}, and also returns the decision on its events. */
  public CompletionStage<FinalResult> runFinal(String id, Command command) {
    return runFinal(id, command, transport.newKey());
  }

  /**
   * Works like {@link #runFinal(String, Command)} with an idempotency key. After a timeout, repeat
   * the call with the same key to learn the outcome.
   */
  public CompletionStage<FinalResult> runFinal(String id, Command command, String idempotencyKey) {
    return Later.map(request(id, command, Write.FINAL.key(idempotencyKey)).send(), FinalResult::of);
  }

  private Request request(String id, Command command, Write write) {
    return transport
        .request("POST", path(id), session.naming(write.query()))
        .forEntity(id)
        .level(write.level())
        .endingFirst()
        .body(command.body())
        .after(session)
        .key(write.key().orElseGet(transport::newKey));
  }

  /**
   * Runs a command against an earlier version of the entity. Events that this version does not
   * include are concurrent with the command and are checked for conflicts. Use this for edits made
   * offline or on a stale view.
   *
   * @param seen the version on which the command is based, as returned by a node
   */
  public CompletionStage<Entity> runAsOf(Entity seen, Command command, Write write) {
    return seen(
        transport
            .request(
                "POST",
                path(seen.id()),
                session.naming(Request.joined("seen=context", write.query())))
            .forEntity(seen.id())
            .level(write.level())
            .body(command.body())
            .session(session)
            .context(seen.context())
            .key(write.key().orElseGet(transport::newKey)));
  }

  /** Calls {@link #batch(List, Write)} with {@link Write#DEFAULT}. */
  public CompletionStage<List<BatchResult>> batch(List<Queued> commands) {
    return batch(commands, Write.DEFAULT);
  }

  /**
   * Runs up to 1,000 commands, for example for an import or an offline queue. Commands for the same
   * entity run in order, and commands for different entities run concurrently. A failed command
   * does not stop the following ones.
   *
   * @param write the consistency level for every command. Its idempotency key, if any, names the
   *     commands that have none of their own, by their position; use it to repeat a call that has
   *     failed with an {@link OutcomeUnknownException}
   * @return the result of each command
   */
  public CompletionStage<List<BatchResult>> batch(List<Queued> commands, Write write) {
    String prefix = write.key().orElseGet(transport::newKey);
    ObjectNode body = Json.MAPPER.createObjectNode();
    ArrayNode all = body.putArray("commands");
    for (Queued one : commands) {
      String key = one.idempotencyKey();
      String name = key == null ? prefix + "/" + all.size() : key;
      all.addObject().put("id", one.id()).put("key", name).set("body", one.command().body());
    }
    return Later.map(
        transport
            .request("POST", path(), session.naming(write.query()))
            .forEntity(all.path(0).path("id").asText())
            .level(write.level())
            .body(body)
            .after(session)
            .keyOfCommands(prefix)
            .send(),
        answer -> BatchResult.of(answer, all));
  }

  /**
   * Reads the entity, including every change that this session has observed. The read of a
   * linearizable type is linearizable.
   */
  public CompletionStage<Entity> get(String id) {
    return get(id, Read.SESSION);
  }

  /**
   * Reads the entity at the given consistency level. An entity without events has its empty state.
   */
  public CompletionStage<Entity> get(String id, Read read) {
    boolean isNewSession = read == Read.SESSION && session.tokens().isEmpty();
    return seen(
        transport
            .request("GET", path(id), isNewSession ? "" : "consistency=" + read.word())
            .forEntity(id)
            .level((isNewSession ? Read.LOCAL : read).word())
            .after(session));
  }

  private static CompletionStage<Entity> seen(Request request) {
    return Later.map(request.send(), Entity::of);
  }

  /** Returns a page of the entity's history, from {@code GET .../history}. */
  public CompletionStage<JsonNode> history(String id, int from, int limit) {
    return Later.map(
        transport
            .request("GET", path(id) + "/history", "from=" + from + "&limit=" + limit)
            .forEntity(id)
            .send(),
        Request.Answer::body);
  }

  /**
   * Returns the events of a page of the {@linkplain #history history}. A node limits the size of a
   * page, so only an empty list marks the end.
   *
   * @param from the position of the first event; a negative one counts from the end
   */
  public CompletionStage<List<HistoryEntry>> events(String id, int from, int limit) {
    return Later.map(history(id, from, limit), page -> entries(id, page));
  }

  private static List<HistoryEntry> entries(String id, JsonNode page) {
    return page.path("events").valueStream().map(it -> new HistoryEntry(id, it)).toList();
  }

  /** Works like {@link #events}, with the state after each event. A page has at most 100 events. */
  public CompletionStage<List<HistoryEntry>> eventsWithStates(String id, int from, int limit) {
    return Later.map(
        transport
            .request("GET", path(id) + "/history", "states=true&from=" + from + "&limit=" + limit)
            .forEntity(id)
            .send(),
        answer -> entries(id, answer.body()));
  }

  /**
   * Reads the entity as it was at a time, on the responding node. The result is final only if no
   * further event can get that time or an earlier one.
   *
   * @return the entity; fails with a {@link ProblemException} of status 410 if later events have
   *     been compacted
   */
  public CompletionStage<Entity> stateAt(String id, Instant time) {
    return past(id, "at", time.toString());
  }

  /**
   * Reads the entity as it was after an event of its history. The result is final if the event is.
   *
   * @param event its replica and sequence number, such as {@code node-1:3}
   * @return the entity; fails with a {@link ProblemException} of status 404 if the responding node
   *     has no such event, or of status 410 if it has been compacted
   */
  public CompletionStage<Entity> stateAfter(String id, String event) {
    return past(id, "after", event);
  }

  private CompletionStage<Entity> past(String id, String parameter, String value) {
    String query = parameter + "=" + Transport.segment(value);
    return seen(transport.request("GET", path(id) + "/past", query).forEntity(id));
  }

  /**
   * Permanently erases an entity and its history on all nodes. Later requests for the entity fail
   * with a {@link ProblemException} of status 410.
   *
   * @param reason 1 to 500 characters. The reason is retained, so it should not contain personal
   *     data
   * @return the time, caller and reason of the erasure; those of the first erasure if the entity
   *     was already erased
   */
  public CompletionStage<JsonNode> erase(String id, String reason) {
    return Later.map(
        transport
            .request("POST", path(id) + "/erase", "")
            .forEntity(id)
            .body(Json.MAPPER.createObjectNode().put("reason", reason))
            .repeatable()
            .send(),
        answer -> answer.body().path("erased"));
  }

  /**
   * Works like {@link #erase}, and then erases the entity's descendants, in as many requests as
   * that takes. If some cannot be erased, the result fails with a {@link ProblemException} of
   * status 409 that lists them. After any failure, another call continues the work.
   *
   * @return the number of descendants that were erased. It omits those of a request whose response
   *     was lost
   */
  public CompletionStage<Long> eraseWithDescendants(String id, String reason) {
    return eraseWithDescendants(id, reason, 0);
  }

  private CompletionStage<Long> eraseWithDescendants(String id, String reason, long before) {
    return transport
        .request("POST", path(id) + "/erase", "descendants=true")
        .forEntity(id)
        .body(Json.MAPPER.createObjectNode().put("reason", reason))
        .repeatable()
        .send()
        .thenCompose(answer -> {
          JsonNode report = answer.body().path("descendants");
          long erased = before + report.path("erased").asLong();
          return report.path("more").asBoolean()
              ? eraseWithDescendants(id, reason, erased)
              : CompletableFuture.completedFuture(erased);
        });
  }

  /**
   * Returns a sorted page of the entity ids known to the responding node.
   *
   * @param after the last id of the previous page, or an empty string for the first page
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
   * Returns one page of the entities that match a query. By default, the results reflect every
   * change that this session has observed. They do not advance the session.
   *
   * @return the page; fails with a {@link ProblemException} of status 400 for an invalid query, 404
   *     for an unknown index, or 503 if every node is still building the index when the call times
   *     out
   */
  public CompletionStage<EntityPage> find(Find query) {
    return Later.map(send(path(), query), answer -> new EntityPage(answer.body()));
  }

  /**
   * Returns all pages of a query. The stream blocks to request each page when it is needed, and
   * throws the exception with which {@link #find} fails. Pages are not a snapshot: an entity whose
   * indexed values change between two pages can be missed or repeated.
   */
  public Stream<EntityPage> pages(Find query) {
    return StreamSupport.stream(
        Spliterators.spliteratorUnknownSize(new Pages(query, this::find), Spliterator.ORDERED),
        false);
  }

  /**
   * Returns the number of index entries that match a query {@link Find#by} an index, regardless of
   * its limit and cursor. An entity has one entry for each element of an indexed array. Fails like
   * {@link #find}, and with an {@link IllegalStateException} if the index {@linkplain
   * EntityPage#unreadable omits entities}; {@link #aggregate} counts the others.
   */
  public CompletionStage<Long> count(Find query) {
    return Later.map(
        send(path(), query.counting()),
        answer -> {
          long count = answer.body().path("count").asLong();
          long unreadable = answer.body().path("unreadable").asLong();
          if (unreadable > 0) {
            throw new IllegalStateException(
                ("the count of " + count + " may be too low, because the index omits ")
                    + (unreadable + " unreadable entities of type '" + type + "'; to find them,")
                    + " search the node's log for 'is omitted from'");
          }
          return count;
        });
  }

  /**
   * Returns the count, exact sum, minimum and maximum of an index's last column, for each group of
   * the entries that match a query. The query's limit and cursor apply to groups. Fails like {@link
   * #find}.
   *
   * @param groupBy the number of leading columns that form a group; 0 for one total
   */
  public CompletionStage<GroupPage> aggregate(Find query, int groupBy) {
    return Later.map(
        send("/v1/aggregates/" + Transport.id(type), query.grouping(groupBy)),
        answer -> new GroupPage(answer.body()));
  }

  private CompletionStage<Request.Answer> send(String path, Find query) {
    boolean isNewSession = query.level() == Read.SESSION && session.tokens().isEmpty();
    String level = (isNewSession ? Read.LOCAL : query.level()).word();
    String parameters = query.query();
    return transport
        .request("GET", path, (parameters.isEmpty() ? "" : parameters + "&") + "read=" + level)
        .level(level)
        .after(session)
        .exactDecimals()
        .send();
  }

  /** Returns the secondary indexes of this type, and their state on the responding node. */
  public CompletionStage<List<IndexInfo>> indexes() {
    return Later.map(
        transport.get("/v1/types/" + Transport.id(type) + "/indexes"),
        body -> body.path("indexes").valueStream().map(IndexInfo::of).toList());
  }

  /**
   * Subscribes to an entity. The listener receives the current state, and then the state after each
   * change; changes in quick succession are coalesced. The first state includes everything that
   * this session has observed of the entity, provided that a node with that state responds within
   * one attempt timeout.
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
