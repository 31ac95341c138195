package dev.converge.node.entity;

import static dev.converge.node.entity.JsonRig.documents;
import static dev.converge.node.entity.JsonRig.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.entity.internal.builtin.Document;
import dev.converge.entity.internal.builtin.DocumentEvent;
import dev.converge.entity.internal.builtin.DocumentPolicy.Resolver;
import dev.converge.node.json.BadInputException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Concurrent edits by path, and {@code last-edit-wins}. Times read as hours of a day. */
class DocumentEditsTest {
  private static final String DELETE = "{'command':'delete'}";

  private final JsonRig<Document.Command, DocumentEvent, Document.State> office =
      new JsonRig<>("a", documents(Resolver.LAST_EDIT_WINS));
  private final JsonRig<Document.Command, DocumentEvent, Document.State> field =
      new JsonRig<>("b", documents(Resolver.LAST_EDIT_WINS));

  private static String edit(String op, String path, int value) {
    return "{'command':'edit','edits':[{'op':'%s','path':'%s','value':%s}]}"
        .formatted(op, path, value);
  }

  @Test
  void concurrent_increments_add_up_and_pushes_and_nested_fields_all_stay() {
    for (Resolver resolver : List.of(Resolver.FIELD_MERGE, Resolver.LAST_EDIT_WINS)) {
      var a = new JsonRig<>("a", documents(resolver));
      var b = new JsonRig<>("b", documents(resolver));
      List.of(edit("increment", "n", 2), edit("push", "l", 1), edit("set", "o.x", 1))
          .forEach(command -> a.run(12, command));
      List.of(edit("increment", "n", 3), edit("push", "l", 2), edit("set", "o.y", 2))
          .forEach(command -> b.run(17, 9, json(command)));
      assertThat(a.meet(b, "fields")).isEqualTo("{'l':[1,2],'n':5,'o':{'x':1,'y':2}}");
    }
  }

  @Test
  void an_increment_that_a_person_chooses_counts_once() {
    var a = new JsonRig<>("a", documents(Resolver.MANUAL));
    var b = new JsonRig<>("b", documents(Resolver.MANUAL));
    a.run(1, edit("increment", "n", 2));
    b.run(2, edit("increment", "n", 3));
    a.meet(b, "fields");
    assertThat(a.rig.choose(3, "a:1")).isTrue();
    assertThat(a.meet(b, "fields")).isEqualTo("{'n':2}");
  }

  @Test
  void an_early_edit_that_is_synced_late_loses_only_the_fields_that_were_edited_later() {
    office.run(12, edit("set", "x", 1));
    field.run(17, 9, json("{'command':'patch','fields':{'x':2,'y':2}}"));
    field.run(17, 10, json(edit("increment", "x", 5)));
    assertThat(office.meet(field, "fields")).isEqualTo("{'x':1,'y':2}");
    assertThat(office.rig.decisions())
        .contains("Replace: last-edit-wins: 'x' was edited later by a:1");
  }

  @Test
  void a_field_that_a_later_replacement_removed_stays_away() {
    office.run(1, edit("set", "x", 1));
    office.meet(field, "fields");
    office.run(12, "{'command':'replace','fields':{'y':1}}");
    field.run(17, 9, json(edit("set", "x", 2)));
    assertThat(office.meet(field, "fields")).isEqualTo("{'y':1}");
  }

  @Test
  void a_clock_that_is_ahead_wins_nothing() {
    field.run(9, 1_000, json(edit("set", "x", 2)));
    office.run(12, edit("set", "x", 1));
    assertThat(office.meet(field, "fields")).isEqualTo("{'x':1}");
  }

  @Test
  void a_write_stands_over_the_value_that_it_saw_whatever_its_clock_says() {
    office.run(12, edit("set", "x", 1));
    field.run(17, 13, json(edit("set", "x", 2)));
    field.run(17, 5, json(edit("set", "x", 3)));
    assertThat(office.meet(field, "fields")).isEqualTo("{'x':3}");
  }

  @Test
  void of_a_deletion_and_an_update_the_later_one_stands() {
    office.run(1, edit("set", "x", 1));
    office.meet(field, "fields");
    office.run(12, edit("set", "x", 2));
    field.run(17, 9, json(DELETE));
    assertThat(office.meet(field, "fields")).isEqualTo("{'x':2}");
    office.run(18, DELETE);
    field.run(20, 19, json(edit("set", "y", 3)));
    assertThat(office.meet(field, "fields")).isEqualTo("{'x':2,'y':3}");
    office.run(22, DELETE);
    field.run(23, 21, json(edit("set", "y", 4)));
    assertThat(office.meet(field, "deleted")).isEqualTo("true");
  }

  @Test
  void bad_edits_are_refused_with_a_reason() {
    Map.of(
            edit("add", "x", 1),
            "one of [set, unset",
            edit("set", "a..b", 1),
            "empty field name between dots",
            edit("set", "a.".repeat(32) + "a", 1),
            "1 to 32",
            edit("unset", "a", 1),
            "unknown field [value]",
            "{'command':'edit','edits':[]}",
            "1 to 10000")
        .forEach((command, reason) ->
            assertThatThrownBy(() -> office.run(1, command))
                .isInstanceOf(BadInputException.class)
                .hasMessageContaining(reason));
  }
}
