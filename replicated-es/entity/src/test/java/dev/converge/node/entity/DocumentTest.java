package dev.converge.node.entity;

import static dev.converge.entity.internal.builtin.DocumentPolicy.OnCreateCreate.FIRST_WINS;
import static dev.converge.entity.internal.builtin.DocumentPolicy.OnCreateCreate.MERGE;
import static dev.converge.entity.internal.builtin.DocumentPolicy.OnDeleteUpdate.DELETE_WINS;
import static dev.converge.entity.internal.builtin.DocumentPolicy.OnDeleteUpdate.UPDATE_WINS;
import static dev.converge.entity.internal.builtin.DocumentPolicy.Resolver.FIELD_MERGE;
import static dev.converge.entity.internal.builtin.DocumentPolicy.Resolver.LAST_WRITER_WINS;
import static dev.converge.entity.internal.builtin.DocumentPolicy.Resolver.MANUAL;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.converge.crdt.clock.CausalContext;
import dev.converge.entity.internal.builtin.Document;
import dev.converge.entity.internal.builtin.DocumentEvent;
import dev.converge.entity.internal.builtin.DocumentPolicy;
import dev.converge.pekko.EventCodec;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class DocumentTest {
  private static final DocumentPolicy NOTE =
      new DocumentPolicy(LAST_WRITER_WINS, DELETE_WINS, MERGE);
  private static final DocumentPolicy PROFILE = new DocumentPolicy(FIELD_MERGE, UPDATE_WINS, MERGE);

  private static Rig<Document.Command, DocumentEvent, Document.State> rig(
      String name, DocumentPolicy policy) {
    return new Rig<>(name, new Document(policy), EventCodec.cbor(DocumentEvent.class));
  }

  private static Document.Command patch(String... fieldsAndValues) {
    Map<String, JsonNode> fields = new TreeMap<>();
    for (int i = 0; i < fieldsAndValues.length; i += 2) {
      fields.put(
          fieldsAndValues[i],
          fieldsAndValues[i + 1].equals("null")
              ? NullNode.instance
              : TextNode.valueOf(fieldsAndValues[i + 1]));
    }
    return new Document.Command.Patch(fields);
  }

  private static Document.Command delete() {
    return new Document.Command.Delete();
  }

  /**
   * Two replicas that share {@code title=old, body=text}, then write at 10 and 20 without seeing
   * each other.
   */
  private static Rig<Document.Command, DocumentEvent, Document.State> afterConcurrent(
      DocumentPolicy policy, Document.Command at10, Document.Command at20) {
    Rig<Document.Command, DocumentEvent, Document.State> a = rig("a", policy);
    Rig<Document.Command, DocumentEvent, Document.State> b = rig("b", policy);
    a.run(1, patch("title", "old", "body", "text"));
    b.pull(a);
    a.run(10, at10);
    b.run(20, at20);
    Rig.meet(a, b);
    assertThat(a.state()).isEqualTo(b.state());
    assertThat(a.decisions()).isEqualTo(b.decisions());
    return a;
  }

  private static String values(Rig<?, ?, Document.State> rig) {
    return rig.state().status() + " " + rig.state().values();
  }

  @Test
  void last_writer_wins_keeps_the_last_version_as_a_whole() {
    assertThat(values(afterConcurrent(NOTE, patch("body", "lost"), patch("title", "new"))))
        .isEqualTo("LIVE {body=\"text\", title=\"new\"}");
  }

  @Test
  void a_patch_leaves_a_null_that_it_does_not_name() {
    for (DocumentPolicy policy : List.of(NOTE, PROFILE)) {
      Rig<Document.Command, DocumentEvent, Document.State> a = rig("a", policy);
      a.run(1, new Document.Command.Replace(Map.of("due", NullNode.instance)));
      a.run(2, patch("title", "new", "body", "null"));
      assertThat(values(a)).isEqualTo("LIVE {due=null, title=\"new\"}");
    }
  }

  @Test
  void a_late_creation_counts_as_one_whatever_is_at_the_node_that_takes_it() {
    DocumentPolicy policy = new DocumentPolicy(FIELD_MERGE, UPDATE_WINS, FIRST_WINS);
    Rig<Document.Command, DocumentEvent, Document.State> elsewhere =
        afterConcurrentCreations(policy);
    Rig<Document.Command, DocumentEvent, Document.State> here = rig("a", policy);
    here.run(10, patch("title", "first"));
    here.run(20, patch("owner", "second"), null, CausalContext.empty());
    assertThat(values(here)).isEqualTo(values(elsewhere)).isEqualTo("LIVE {title=\"first\"}");
  }

  private static Rig<Document.Command, DocumentEvent, Document.State> afterConcurrentCreations(
      DocumentPolicy policy) {
    Rig<Document.Command, DocumentEvent, Document.State> a = rig("a", policy);
    Rig<Document.Command, DocumentEvent, Document.State> b = rig("b", policy);
    a.run(10, patch("title", "first"));
    b.run(20, patch("owner", "second"));
    Rig.meet(a, b);
    return a;
  }

  @Test
  void a_late_version_has_what_its_author_saw_where_the_last_one_stands_as_a_whole() {
    Rig<Document.Command, DocumentEvent, Document.State> a = rig("a", NOTE);
    a.run(1, patch("title", "old", "body", "text"));
    CausalContext seen = a.context();
    a.run(10, patch("body", "lost"));
    a.run(20, patch("title", "new"), null, seen);
    assertThat(values(a)).isEqualTo("LIVE {body=\"text\", title=\"new\"}");
  }

  @Test
  void field_merge_keeps_both_where_fields_differ_and_the_later_where_they_do_not() {
    Rig<Document.Command, DocumentEvent, Document.State> rig =
        afterConcurrent(PROFILE, patch("body", "kept", "title", "lost"), patch("title", "new"));
    assertThat(values(rig)).isEqualTo("LIVE {body=\"kept\", title=\"new\"}");
    assertThat(rig.decisions().get(2)).contains("the later value of 'title' stands over a:2");
  }

  @Test
  void delete_wins_in_either_order() {
    assertThat(values(afterConcurrent(NOTE, delete(), patch("title", "new"))))
        .isEqualTo("DELETED {}");
    assertThat(values(afterConcurrent(NOTE, patch("title", "new"), delete())))
        .isEqualTo("DELETED {}");
  }

  @Test
  void update_wins_in_either_order_and_brings_the_remembered_fields_back() {
    assertThat(values(afterConcurrent(PROFILE, delete(), patch("title", "new"))))
        .isEqualTo("LIVE {body=\"text\", title=\"new\"}");
    assertThat(values(afterConcurrent(PROFILE, patch("title", "new"), delete())))
        .isEqualTo("LIVE {body=\"text\", title=\"new\"}");
  }

  @Test
  void a_document_written_again_after_its_deletion_was_seen_starts_afresh() {
    Rig<Document.Command, DocumentEvent, Document.State> a = rig("a", PROFILE);
    a.run(1, patch("title", "old", "body", "text"));
    a.run(2, delete());
    a.run(3, patch("title", "new"));
    assertThat(values(a)).isEqualTo("LIVE {title=\"new\"}");
  }

  @Test
  void null_in_a_patch_removes_the_field() {
    for (DocumentPolicy policy : new DocumentPolicy[] {NOTE, PROFILE}) {
      Rig<Document.Command, DocumentEvent, Document.State> a = rig("a", policy);
      a.run(1, patch("title", "old", "body", "text"));
      a.run(2, patch("title", "null"));
      assertThat(values(a)).isEqualTo("LIVE {body=\"text\"}");
    }
  }

  @Test
  void two_creations_merge_or_the_first_wins_as_configured() {
    for (DocumentPolicy policy :
        new DocumentPolicy[] {
          NOTE, PROFILE, new DocumentPolicy(LAST_WRITER_WINS, DELETE_WINS, FIRST_WINS)
        }) {
      Rig<Document.Command, DocumentEvent, Document.State> a = rig("a", policy);
      Rig<Document.Command, DocumentEvent, Document.State> b = rig("b", policy);
      a.run(1, patch("title", "a"));
      b.run(2, patch("body", "b"));
      Rig.meet(a, b);
      assertThat(a.state()).isEqualTo(b.state());
      assertThat(values(a))
          .isEqualTo(
              policy.onCreateCreate() == MERGE
                  ? "LIVE {body=\"b\", title=\"a\"}"
                  : "LIVE {title=\"a\"}");
    }
  }

  @Test
  void manual_holds_the_later_write_until_a_person_decides() {
    Rig<Document.Command, DocumentEvent, Document.State> rig =
        afterConcurrent(
            new DocumentPolicy(MANUAL, DELETE_WINS, MERGE),
            patch("title", "first"),
            patch("title", "second"));
    assertThat(values(rig)).isEqualTo("LIVE {body=\"text\", title=\"first\"}");
    assertThat(rig.decisions().get(2)).startsWith("Escalate").contains("a:2");
  }

  @Test
  void an_update_chosen_over_a_deletion_that_was_sent_twice_goes_on_with_the_document() {
    DocumentPolicy policy = new DocumentPolicy(MANUAL, DELETE_WINS, MERGE);
    Rig<Document.Command, DocumentEvent, Document.State> a = rig("a", policy);
    Rig<Document.Command, DocumentEvent, Document.State> b = rig("b", policy);
    Rig<Document.Command, DocumentEvent, Document.State> c = rig("c", policy);
    a.run(1, patch("title", "old", "body", "text"));
    b.pull(a);
    c.pull(a);
    a.run(10, delete(), "phone-7", a.context());
    b.run(20, delete(), "phone-7", b.context());
    c.run(15, patch("title", "new"));
    b.pull(c);
    b.choose(30, "c:1");
    assertThat(values(b)).isEqualTo("LIVE {body=\"text\", title=\"new\"}");
    Rig.meet(a, b);
    assertThat(values(b)).isEqualTo("LIVE {body=\"text\", title=\"new\"}");
    assertThat(a.state()).isEqualTo(b.state());
  }

  @Test
  void random_use_at_two_nodes_always_ends_alike_under_every_policy() {
    long seed = Long.getLong("converge.seed", 5L);
    for (int round = 0; round < 400; round++) {
      Random random = new Random(seed + round);
      DocumentPolicy policy =
          new DocumentPolicy(
              random.nextBoolean() ? LAST_WRITER_WINS : FIELD_MERGE,
              random.nextBoolean() ? DELETE_WINS : UPDATE_WINS,
              random.nextBoolean() ? MERGE : FIRST_WINS);
      Rig<Document.Command, DocumentEvent, Document.State> x = rig("x", policy);
      Rig<Document.Command, DocumentEvent, Document.State> y = rig("y", policy);
      for (int i = 0; i < 20; i++) {
        Rig<Document.Command, DocumentEvent, Document.State> at = random.nextBoolean() ? x : y;
        String field = "f" + random.nextInt(3);
        switch (random.nextInt(8)) {
          case 0, 1, 2 -> at.run(random.nextInt(50), patch(field, "v" + i));
          case 3 -> at.run(random.nextInt(50), patch(field, "null"));
          case 4 ->
              at.run(
                  random.nextInt(50),
                  new Document.Command.Replace(Map.of(field, TextNode.valueOf("r" + i))));
          case 5 -> at.run(random.nextInt(50), delete());
          default -> at.pull(at == x ? y : x);
        }
      }
      Rig.meet(x, y);
      assertThat(x.state()).as("seed %d %s", seed + round, policy).isEqualTo(y.state());
      assertThat(x.decisions()).as("seed %d %s", seed + round, policy).isEqualTo(y.decisions());
    }
  }
}
