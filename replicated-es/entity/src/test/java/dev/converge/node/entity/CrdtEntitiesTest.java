package dev.converge.node.entity;

import static dev.converge.node.entity.JsonRig.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import dev.converge.crdt.sequence.Text;
import dev.converge.entity.internal.builtin.Document;
import dev.converge.entity.internal.builtin.DocumentPolicy;
import dev.converge.entity.internal.builtin.ListType;
import dev.converge.entity.internal.builtin.SequenceCommand;
import dev.converge.entity.internal.builtin.SequenceDelta;
import dev.converge.entity.internal.builtin.TextType;
import dev.converge.entity.internal.builtin.ValueType;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.pekko.EntityTestKit;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Concurrent writes to {@code value}, {@code text} and {@code list}, and their stored forms. */
class CrdtEntitiesTest {
  private final JsonRig<SequenceCommand, SequenceDelta, Text> a =
      new JsonRig<>("a", new TextType());
  private final JsonRig<SequenceCommand, SequenceDelta, Text> b =
      new JsonRig<>("b", new TextType());

  private static String splice(String author, int index, Object text) {
    return "{'command':'splice','author':'%s','index':%s,'text':'%s'}"
        .formatted(author, index, text);
  }

  private static String concurrently(String type, String earlier, String later) {
    var one = new JsonRig<>("a", new ValueType());
    var other = new JsonRig<>("b", new ValueType());
    one.run(1, "{'command':'do','type':'" + type + "','op':" + earlier + "}");
    other.run(2, "{'command':'do','type':'" + type + "','op':" + later + "}");
    return one.meet(other, "value");
  }

  @Test
  void each_value_settles_concurrent_operations_as_its_name_says() {
    assertThat(concurrently("orset", "'add','element':1", "'remove','element':1")).isEqualTo("[1]");
    assertThat(concurrently("rwset", "'remove','element':1", "'add','element':1")).isEqualTo("[]");
    assertThat(concurrently("ewflag", "'enable'", "'disable'")).isEqualTo("true");
    assertThat(concurrently("dwflag", "'disable'", "'enable'")).isEqualTo("false");
    assertThat(concurrently("mvregister", "'set','value':1", "'set','value':2")).isEqualTo("[1,2]");
    assertThat(concurrently("lwwregister", "'set','value':1", "'set','value':2")).isEqualTo("2");
    assertThat(concurrently("pncounter", "'increment','by':5", "'decrement'")).isEqualTo("4");
  }

  @Test
  void words_typed_at_one_place_do_not_interleave() {
    a.run(1, "{'command':'splice','index':0,'text':'[]'}");
    a.meet(b, "text");
    for (int i = 0; i < 4; i++) {
      a.run(2 + i, splice("ada", 1 + i, "milk".charAt(i)));
      b.run(
          2 + i,
          new TextType().byIds(b.shown(), json(splice("bob", 1 + i, "eggs".charAt(i)))).toString());
    }
    assertThat(a.meet(b, "text")).isEqualTo("'[milkeggs]'");
  }

  @Test
  void equal_insertions_without_an_author_are_both_kept() {
    var kit = EntityTestKit.of(new TextType().type(), "a", "b");
    kit.all().forEach(it -> it.run(new SequenceCommand.Splice(0, 0, Json.text("x"), null)));
    assertThat(kit.deliverAll().at("a").state().length()).isEqualTo(2);
  }

  @Test
  void an_author_name_that_two_use_at_once_costs_a_change_and_says_so() {
    a.run(1, splice("ada", 0, "x"));
    b.run(2, splice("ada", 0, "y"));
    assertThat(a.meet(b, "text")).isEqualTo("'x'");
    assertThat(a.rig.decisions().get(1)).startsWith("Discard: author-reused");
  }

  @Test
  void bad_changes_are_refused_with_a_reason() {
    Map.of(
            splice("ada", 1, "x"),
            "out of range for length 0",
            splice("a b", 0, "x"),
            "an author name must be",
            splice("ada", 0, "x".repeat(Document.MAX_CHARACTERS + 1)),
            "is limited to",
            "{'command':'merge','runs':{'a:1':{'deleted':2000000000}}}",
            "instead of 'deleted'",
            "{'command':'merge','runs':{'a:1':{'text':'x','after':'a:1'}}}",
            "unknown elements",
            "{'command':'merge','deletions':{'a:1':1}}",
            "unknown elements")
        .forEach((command, reason) ->
            assertThatThrownBy(() -> a.run(1, command)).hasMessageContaining(reason));
  }

  @Test
  void the_forms_of_the_manual_are_read_and_written() throws IOException {
    checkForms(
        new TextType(),
        "{'event':'spliced','runs':{'a:1':{'text':'hi'}},'deletions':{'b:4':2}}",
        "{'runs':{'a:1':{'deleted':1},'a:2':{'after':'a:1','text':'i'}},'deletions':{}}");
    checkForms(
        new ListType(),
        "{'event':'spliced','runs':{'a:1':{'elements':[1]}},'deletions':{}}",
        "{'runs':{'a:1':{'elements':[1]}},'deletions':{}}");
    checkForms(
        new ValueType(),
        "{'event':'operated','type':'orset','op':'add','key':'x','value':null}",
        "{'type':'orset','tags':[['x','a:1',null,false]]}");
    checkForms(
        JsonRig.documents(DocumentPolicy.Resolver.LAST_EDIT_WINS),
        "{'event':'dated','at':9,'change':{'event':'edited','edits':[{'op':'unset','path':'a.b'}],'creates':false}}",
        "{'status':'LIVE','deletions':[],'fields':{}}");
  }

  private static <E, S> void checkForms(HostedType<?, E, S> type, String event, String state)
      throws IOException {
    CBORMapper cbor = new CBORMapper();
    E read = type.type().events().decode(cbor.writeValueAsBytes(json(event)));
    assertThat(cbor.readTree(type.type().events().encode(read)))
        .hasToString(json(event).toString());
    assertThat(type.event(Fields.of("a history", type.event(read)))).isEqualTo(read);
    var states = Objects.requireNonNull(type.type().states());
    byte[] bytes = Json.write(json(state));
    assertThat(states.encode(states.decode(bytes))).isEqualTo(bytes);
  }
}
