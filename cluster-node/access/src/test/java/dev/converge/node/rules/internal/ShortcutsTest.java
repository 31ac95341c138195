package dev.converge.node.rules.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.entity.SealedFields;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.User;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** Cached results and the validation of only the changed fields give the same results. */
class ShortcutsTest {
  private static JsonNode json(String text) {
    return Json.read(text.replace('\'', '"').getBytes(UTF_8));
  }

  private static List<String> errors(String schema, String old, String doc) throws RuleException {
    return DocumentSchemaTest.violated(
        DocumentSchema.compile(json(schema).toString(), SealedFields.NONE), json(old), json(doc));
  }

  @Test
  void readersDependOnTheIdAndOnEveryFieldThatTheRuleReads() throws RuleException {
    String text = "[id, has(doc.a) ? 'a:' + doc.a : 'none', 'b:' + doc.b]";
    Expression rule = new RuleCompiler(() -> 0).compile(RuleKind.READERS, text, Map.of());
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

  private static TypeRules updateIf(String text) throws RuleException {
    Expression rule = new RuleCompiler(() -> 0).compile(RuleKind.UPDATE, text, Map.of());
    return new TypeRules("job", Map.of(RuleKind.UPDATE, rule));
  }

  private static boolean allows(
      TypeRules rules, User user, String id, Content old, Content next, List<String> changed) {
    return rules.holds(
        RuleKind.UPDATE,
        new Expression.Input(id, old.doc(), next.doc(), changed, user, Expression.Place.NONE));
  }

  private static Content doc(String text) {
    return Content.live(json(text));
  }

  // "Aa" and "BB" have the same hash code, so that both take the same slot of the cache.
  @Test
  void anUpdateDependsOnEveryValueThatItsRuleReads() throws RuleException {
    TypeRules rules =
        updateIf(
            "id == 'Aa' && old.a == 'Aa' && doc.a == 'Aa' && !has(doc.b) && changed == ['Aa']"
                + " && user.id == 'Aa' && 'Aa' in user.groups");
    User user = new User("Aa", Set.of("Aa"));
    Content good = doc("{'a':'Aa'}");
    Content bad = doc("{'a':'BB'}");
    List<String> changed = List.of("Aa");
    List<BooleanSupplier> others =
        List.of(
            () -> allows(rules, user, "BB", good, good, changed),
            () -> allows(rules, user, "Aa", bad, good, changed),
            () -> allows(rules, user, "Aa", good, bad, changed),
            () -> allows(rules, user, "Aa", good, doc("{'a':'Aa','b':null}"), changed),
            () -> allows(rules, user, "Aa", good, good, List.of("BB")),
            () -> allows(rules, new User("BB", Set.of("Aa")), "Aa", good, good, changed),
            () -> allows(rules, new User("Aa", Set.of("BB")), "Aa", good, good, changed));

    for (BooleanSupplier other : others) {
      assertThat(allows(rules, user, "Aa", good, good, changed)).isTrue();
      assertThat(allows(rules, user, "Aa", good, good, changed)).isTrue();
      assertThat(other.getAsBoolean()).isFalse();
      assertThat(other.getAsBoolean()).isFalse();
    }
  }

  @Test
  void anUpdateDependsOnValuesThatAreNotCached() throws RuleException {
    User user = new User("ann", Set.of());
    Content low = doc("{'a':1}");
    Content high = doc("{'a':2}");
    for (String text : List.of("old.a < doc.a", "old['a'] == 1 && doc['a'] == 2")) {
      TypeRules rules = updateIf(text);
      assertThat(allows(rules, user, "x", low, high, List.of())).isTrue();
      assertThat(allows(rules, user, "x", low, low, List.of())).isFalse();
      assertThat(allows(rules, user, "x", high, high, List.of())).isFalse();
    }

    TypeRules rules = updateIf("changed.all(f, f.startsWith('a'))");
    String name = "a".repeat(200);
    assertThat(allows(rules, user, "x", low, low, List.of(name))).isTrue();
    assertThat(allows(rules, user, "x", low, low, List.of("b" + name))).isFalse();
    assertThat(allows(rules, user, "x", low, low, Collections.nCopies(50, "a"))).isTrue();
    assertThat(allows(rules, user, "x", low, low, Collections.nCopies(50, "b"))).isFalse();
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
