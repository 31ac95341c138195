package dev.converge.node.rules;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.entity.SealedFields;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.InvalidDocumentException.Violation;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Cached readers and the validation of only the changed fields give the same results. */
class ShortcutsTest {
  private static JsonNode json(String text) {
    return Json.read(text.replace('\'', '"').getBytes(UTF_8));
  }

  private static List<String> errors(String schema, String old, String doc) throws RuleException {
    return DocumentSchema.compile(json(schema).toString(), SealedFields.NONE)
        .violations(json(old), json(doc))
        .stream()
        .map(Violation::path)
        .toList();
  }

  @Test
  void readersDependOnTheIdAndOnEveryFieldThatTheRuleReads() throws RuleException {
    String text = "[id, has(doc.a) ? 'a:' + doc.a : 'none', 'b:' + doc.b]";
    Expression rule = new RuleCompiler().compile(RuleKind.READERS, text, SealedFields.NONE);
    TypeRules rules = new TypeRules("job", Map.of(RuleKind.READERS, rule));

    for (int i = 0; i < 1_500; i++) {
      Content both = Content.live(json("{'a':'','b':'" + i + "'}"));
      assertThat(rules.readers("x", both)).containsExactlyInAnyOrder("x", "a:", "b:" + i);
      assertThat(rules.readers("x", both)).containsExactlyInAnyOrder("x", "a:", "b:" + i);
      assertThat(rules.readers("y", both)).containsExactlyInAnyOrder("y", "a:", "b:" + i);
      assertThat(rules.readers("x", Content.live(json("{'b':'" + i + "'}"))))
          .containsExactlyInAnyOrder("x", "none", "b:" + i);
    }
  }

  @Test
  void changedAndRemovedFieldsAreValidated() throws RuleException {
    String schema = "{'required':['a'],'properties':{'b':{'maximum':5}}}";

    assertThat(errors(schema, "{'a':1,'b':1}", "{'a':1,'b':2}")).isEmpty();
    assertThat(errors(schema, "{'a':1,'b':1}", "{'a':1,'b':6}")).containsExactly("/b");
    assertThat(errors(schema, "{'a':1,'b':1}", "{'b':1}")).containsExactly("/a");
  }

  @Test
  void fieldsThatDependOnEachOtherAreValidatedTogether() throws RuleException {
    assertThat(errors("{'maxProperties':1}", "{'a':1}", "{'a':1,'b':1}")).hasSize(1);
    String nested = "{'required':['a'],'properties':{'child':{'$ref':'#'}}}";
    assertThat(errors(nested, "{'a':1}", "{'a':1,'child':{}}")).containsExactly("/child/a");
  }
}
