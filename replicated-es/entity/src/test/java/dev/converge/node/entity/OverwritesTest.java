package dev.converge.node.entity;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.Folded;
import dev.converge.entity.internal.builtin.Document;
import dev.converge.entity.internal.builtin.DocumentEvent;
import dev.converge.entity.internal.builtin.DocumentPolicy;
import dev.converge.entity.internal.builtin.DocumentType;
import dev.converge.entity.internal.builtin.Overwrites;
import dev.converge.entity.internal.builtin.Overwrites.Fate;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The fate of a write that one other event follows. */
class OverwritesTest {
  private static final Dot OWN = Dot.of(ReplicaId.of("a"), 1);
  private static final Dot OTHER = Dot.of(ReplicaId.of("b"), 1);
  private static final DocumentType TYPE =
      new DocumentType(
          "note",
          new DocumentPolicy(
              DocumentPolicy.Resolver.FIELD_MERGE,
              DocumentPolicy.OnDeleteUpdate.DELETE_WINS,
              DocumentPolicy.OnCreateCreate.MERGE));

  private static DocumentEvent event(String json) {
    JsonNode tree = Json.read(json.replace('\'', '"').getBytes(UTF_8));
    return TYPE.event(Fields.of("an event", tree));
  }

  private static DocumentEvent edit(String op, String path, String value) {
    return event(
        "{'event':'edited','edits':[{'op':'"
            + op
            + "','path':'"
            + path
            + "','value':"
            + value
            + "}]}");
  }

  private static DocumentEvent whole(String fields) {
    return event("{'event':'written','fields':{" + fields + "}}");
  }

  private static Folded<DocumentEvent> applied(Dot dot, CausalContext seen, DocumentEvent event) {
    return new Folded<>(
        ReplicatedEvent.of(dot, HybridTimestamp.ZERO, seen, 1, null, event, new byte[0]),
        Decision.apply(),
        List.of(),
        null,
        false);
  }

  private static Fate fate(DocumentEvent own, DocumentEvent other, CausalContext seen) {
    Overwrites overwrites = new Overwrites();
    overwrites.add(applied(OWN, CausalContext.empty(), own), true);
    overwrites.add(applied(OTHER, seen, other), false);
    Document.State state =
        Document.ifLast(
            Document.ifLast(TYPE.type().factory().apply("n").emptyState(), own, OWN), other, OTHER);
    return overwrites.lost(state).getOrDefault(OWN, Fate.KEPT);
  }

  private static Fate concurrent(DocumentEvent own, DocumentEvent other) {
    assertThat(fate(own, other, CausalContext.ofDots(OWN)))
        .as("if it was seen")
        .isEqualTo(Fate.KEPT);
    return fate(own, other, CausalContext.empty());
  }

  @Test
  void edits_that_merge_lose_nothing() {
    assertThat(
            List.of(
                concurrent(edit("set", "a.b", "1"), edit("set", "a.c", "2")),
                concurrent(edit("set", "a", "{'b':1}"), edit("set", "a.c", "2")),
                concurrent(edit("set", "a", "1"), edit("set", "a", "1")),
                concurrent(edit("set", "a", "1"), edit("increment", "a", "2")),
                concurrent(edit("increment", "a", "1"), edit("increment", "a", "2")),
                concurrent(edit("push", "a", "1"), edit("push", "a", "2")),
                concurrent(edit("push", "a", "1"), edit("set", "a", "[1,2]")),
                concurrent(whole("'a':1"), whole("'a':1"))))
        .containsOnly(Fate.KEPT);
  }

  @Test
  void an_edit_that_replaces_an_unseen_value_overwrites_it() {
    assertThat(
            List.of(
                concurrent(edit("set", "a.b", "1"), edit("set", "a", "{'c':2}")),
                concurrent(edit("set", "a", "{'b':1}"), edit("set", "a.b", "2")),
                concurrent(edit("increment", "a", "1"), edit("set", "a", "7")),
                concurrent(
                    edit("push", "a", "{'id':1,'v':1}"), edit("push", "a", "{'id':1,'v':2}")),
                concurrent(edit("pull", "a", "1"), edit("push", "a", "1")),
                concurrent(whole("'a':1,'b':1"), whole("'a':1")),
                concurrent(whole("'a':1"), whole("'a':1,'removed':1")),
                concurrent(event("{'event':'deleted'}"), edit("set", "a", "1"))))
        .containsOnly(Fate.OVERWRITTEN);
    assertThat(concurrent(edit("set", "a", "1"), event("{'event':'deleted'}")))
        .isEqualTo(Fate.DELETED);
  }

  @Test
  void an_author_who_has_seen_a_duplicate_of_the_winner_does_not_supersede_the_loser() {
    Dot copy = Dot.of(ReplicaId.of("c"), 1);
    Folded<DocumentEvent> again = applied(copy, CausalContext.empty(), edit("set", "a", "2"));
    Overwrites overwrites = new Overwrites();
    overwrites.add(applied(OWN, CausalContext.empty(), edit("set", "a", "1")), true);
    overwrites.add(applied(OTHER, CausalContext.empty(), edit("set", "a", "2")), false);
    overwrites.add(
        new Folded<>(again.event(), Decision.discard("duplicate"), List.of(), OTHER, false), false);
    overwrites.add(
        applied(
            Dot.of(ReplicaId.of("d"), 1), CausalContext.ofDots(OWN, copy), edit("set", "a", "3")),
        false);
    assertThat(overwrites.lost(TYPE.type().factory().apply("n").emptyState()))
        .containsEntry(OWN, Fate.OVERWRITTEN);
  }
}
