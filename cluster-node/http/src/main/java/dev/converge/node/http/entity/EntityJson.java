package dev.converge.node.http.entity;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.conflict.Escalation;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.fold.HistoryPage;
import dev.converge.engine.fold.Judged;
import dev.converge.engine.fold.UserCodeException;
import dev.converge.node.entity.HostedType;
import dev.converge.node.entity.LeaseType;
import dev.converge.node.history.Author;
import dev.converge.node.http.DocumentId;
import dev.converge.node.http.EventStream;
import dev.converge.node.http.Problem;
import dev.converge.node.json.Json;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.Erasure;
import dev.converge.pekko.FinalEvent;
import dev.converge.pekko.FinalFeed.FeedErasure;
import dev.converge.pekko.OpenConflict;
import dev.converge.pekko.RepairReport;
import dev.converge.pekko.ReplicaNames;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.wire.BatchMark;
import dev.converge.replica.wire.PublicIncarnations;
import java.time.Instant;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Renders the results of entities as JSON, with replicas under their display names. */
public final class EntityJson {
  private final ReplicaNames names;

  private final UnaryOperator<SessionToken> shorten;

  private final @Nullable LongSupplier clock;

  public EntityJson(EntityHost entities) {
    this(entities.names(), entities::shorten, entities::trustedMillis);
  }

  /** Creates a renderer for results without context tokens, or for devices, which compare them. */
  public EntityJson(ReplicaNames names) {
    this(names, UnaryOperator.identity(), null);
  }

  private EntityJson(
      ReplicaNames names, UnaryOperator<SessionToken> shorten, @Nullable LongSupplier clock) {
    this.clock = clock;
    this.shorten = shorten;
    this.names = names;
  }

  <S> ObjectNode answer(HostedType<?, ?, S> type, EntityAnswer<S> answer) {
    JsonNode state;
    try {
      state = type.state(answer.state());
    } catch (UserCodeException e) {
      // The response is rendered after the commit, so the client must not repeat the command.
      throw answer.written().isEmpty() ? e : Problem.of(e).with("stands", BooleanNode.TRUE);
    }
    if (answer.state() instanceof LeaseType.State lease && clock != null) {
      ((ObjectNode) state).put("held", lease.isHeldAt(clock.getAsLong()));
    }
    ObjectNode node = Json.object().put("id", answer.id()).put("type", type.type().name());
    node.set("state", state);
    if (answer.lost() != null) {
      node.put("lost", answer.lost());
    }
    return withVersion(node, answer);
  }

  /** Returns an event with an entity and its context token. */
  public <S> EventStream.Event streamed(HostedType<?, ?, S> type, EntityAnswer<S> answer) {
    ObjectNode shown = answer(type, answer);
    String id = DocumentId.of(Json.show(shown));
    return new EventStream.Event(id, shown.put("context", shorten.apply(answer.token()).text()));
  }

  private ObjectNode withVersion(ObjectNode node, EntityAnswer<?> answer) {
    node.set("version", version(answer.version()));
    node.put("final", answer.isFinal());
    // Shown only if there are events that this node is too old to read.
    return answer.parked() == 0 ? node : node.put("parked", answer.parked());
  }

  /** Renders a result whose state does not fit the response, or that the caller may not read. */
  ObjectNode withoutState(HostedType<?, ?, ?> type, EntityAnswer<?> answer) {
    ObjectNode node = Json.object().put("id", answer.id()).put("type", type.type().name());
    return withVersion(node.put("stateOmitted", true), answer);
  }

  /** Renders a page of a history, as far as it fits one response. */
  <E> ObjectNode history(HostedType<?, E, ?> type, HistoryPage<E> page) {
    ObjectNode node = Json.object();
    ArrayNode events = node.putArray("events");
    PageBudget budget = new PageBudget();
    for (Folded<E> folded : page.events()) {
      if (budget.isSpent()) {
        break;
      }
      events.add(budget.spend(folded(type, folded)));
    }
    int next = page.from() + events.size();
    return node.put("from", page.from()).put("next", next).put("total", page.total());
  }

  private <E> ObjectNode folded(HostedType<?, E, ?> type, Folded<E> folded) {
    ObjectNode node = event(type, folded.event(), folded.decision());
    ArrayNode concurrent = node.putArray("concurrentWith");
    folded.concurrentWith().forEach(dot -> concurrent.add(dot(dot)));
    Dot first = folded.duplicateOf();
    if (first != null) {
      node.set("duplicateOf", dot(first));
    }
    return node.put("final", folded.isFinal());
  }

  private <E> ObjectNode event(
      HostedType<?, E, ?> type, ReplicatedEvent<E> event, Decision<E> decision) {
    ObjectNode node = Json.object();
    node.set("dot", dot(event.dot()));
    node.put("time", event.time().toString());
    if (event.isRecovered()) {
      node.put("originalTime", event.originalTime().toString());
    }
    OriginId request = event.originId();
    String by = Author.of(event.fields(), request == null ? null : request.value());
    if (by != null) {
      node.put("by", by);
    }
    if (event.onBehalfOf() != null) {
      node.put("onBehalfOf", event.onBehalfOf());
    }
    Long deviceTime = event.deviceTime();
    if (deviceTime != null) {
      node.put("deviceTime", Instant.ofEpochMilli(deviceTime).toString());
    }
    String batch = BatchMark.nameOf(event);
    if (batch != null) {
      node.put("batch", batch);
    }
    node.set("dependencies", version(event.context().vector()));
    event
        .context()
        .forEachRun((replica, first, last) -> {
          if (first > 1) { // Beyond a gap, as with a device that saw its own writes and no others.
            node.withArrayProperty("alsoSeen")
                .addObject()
                .put("replica", name(replica))
                .put("first", first)
                .put("last", last);
          }
        });
    node.set("event", type.event(event.payload()));
    node.put("decision", decisionName(decision));
    node.put("reason", decision.explanation().orElse(null));
    if (decision instanceof Decision.Replace<E> replace) {
      node.set("replacement", type.event(replace.event()));
    }
    return node;
  }

  /** Renders a final event of any entity. */
  <E> ObjectNode feed(HostedType<?, E, ?> type, String cursor, FinalEvent<E> event) {
    ObjectNode node =
        Json.object().put("cursor", cursor).put("type", event.type()).put("id", event.id());
    Folded<E> outcome = event.outcome();
    node.setAll(event(type, outcome.event(), outcome.decision()));
    PublicIncarnations.shown(outcome.dot().replica()).ifPresent(it -> node.put("incarnation", it));
    Dot first = outcome.duplicateOf();
    if (first != null) {
      node.set("duplicateOf", dot(first));
    }
    return node.put("hasEffect", outcome.effect().isPresent() && first == null);
  }

  /** Adds the decision of a final write, if there is one, to its rendered result. */
  static ObjectNode decided(ObjectNode result, @Nullable Decision<?> decision) {
    if (decision != null) {
      result.put("final", true).put("decision", decisionName(decision));
      decision.explanation().ifPresent(reason -> result.put("reason", reason));
    }
    return result;
  }

  private static String decisionName(Decision<?> decision) {
    if (decision instanceof Decision.Apply<?>) {
      return "applied";
    }
    if (decision instanceof Decision.Discard<?>) {
      return "discarded";
    }
    return decision instanceof Decision.Replace<?> ? "replaced" : "escalated";
  }

  /** Renders a conflict; each side has the name by which it is chosen. */
  <E> ObjectNode conflict(HostedType<?, E, ?> type, OpenConflict<E> conflict) {
    Escalation escalation = conflict.escalation();
    ObjectNode node =
        Json.object()
            .put("id", new ConflictId(conflict.type(), conflict.id(), escalation.id()).text())
            .put("type", conflict.type())
            .put("entity", conflict.id())
            .put("reason", escalation.explanation())
            .put("applied", escalation.applied())
            .put("setAside", escalation.isSetAside());
    if (escalation.isWithTimer()) {
      node.put("timerFired", true);
    }
    ArrayNode sides = node.putArray("sides");
    for (Judged<E> side : conflict.sides()) {
      ObjectNode shown = sides.addObject();
      shown.put("side", sideName(side.dot())).put("open", escalation.open().contains(side.dot()));
      shown.setAll(event(type, side.event(), side.decision()));
    }
    return node.put("context", shorten.apply(conflict.token()).text());
  }

  /** Formats a side's name, such as {@code node-1:3}. */
  String sideName(Dot dot) {
    return names.display(dot.replica()) + ":" + dot.sequence();
  }

  /** Renders an erasure for the feed, in place of an event. */
  ObjectNode feed(FeedErasure one) {
    Erasure erasure = one.erasure();
    ObjectNode node =
        Json.object()
            .put("cursor", one.cursor().text())
            .put("type", one.entity().type())
            .put("id", one.entity().id());
    node.set("dot", dot(erasure.dot()));
    node.put("time", erasure.time().toString());
    PublicIncarnations.shown(erasure.dot().replica()).ifPresent(it -> node.put("incarnation", it));
    node.putNull("event");
    return node.put("decision", "erased").put("reason", erasure.reason());
  }

  static ObjectNode repair(RepairReport report) {
    ObjectNode node =
        Json.object()
            .put("id", report.id())
            .put("type", report.type())
            .put("checked", report.checked());
    node.set("repaired", Json.tree(report.repaired()));
    return node;
  }

  JsonNode version(VersionVector version) {
    ObjectNode node = Json.object();
    names.display(version).forEach(node::put);
    return node;
  }

  String name(ReplicaId replica) {
    return names.display(replica);
  }

  JsonNode dot(Dot dot) {
    return Json.object().put("replica", name(dot.replica())).put("seq", dot.sequence());
  }
}
