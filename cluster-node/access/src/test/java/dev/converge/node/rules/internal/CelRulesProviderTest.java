package dev.converge.node.rules.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.config.internal.RuleSettings;
import dev.converge.node.entity.ReadyMadeTypes;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.security.access.AccessRulesProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compiling a node's settings. */
class CelRulesProviderTest {
  private static AccessRules compile(String text) throws Exception {
    LoadedConfig config =
        ConfigLoader.load(
            ConfigFactory.parseString(
                "converge { node.name = a, documents.note.sealed = [pin]\n" + text + "\n}"));
    RuleSettings settings = config.node().rules();
    var documents = config.node().documents();
    return AccessRulesProvider.load(settings)
        .compile(settings, documents, ReadyMadeTypes.with(documents), () -> false);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          readers | ['a'            | is not a valid CEL expression at 1:
          readers | [user.id]       | its variables are id, doc
          readers | 'team:' + id    | must give a list of groups
          readers | [doc.pin]       | uses the sealed field 'pin'
          create  | old.a == 1      | its variables are id, doc, changed, user
          create  | 'a' in user.grp | uses user.grp, but user has only id, groups and claims
          readers | [string(now)]   | its variables are id, doc
          update  | size(changed)   | must give true or false
          """)
  void anInvalidRuleIsReportedWithItsKey(String key, String rule, String message) {
    String text = "access.note { readers = \"[]\", %s = \"%s\" }".formatted(key, rule);

    assertThatThrownBy(() -> compile(text))
        .isInstanceOf(InvalidConfigException.class)
        .hasMessageContainingAll("converge.access.note." + key, message);
  }

  @Test
  void allErrorsAreReportedTogether() {
    String text = "access.notes.readers = \"[]\", documents.note.schema.type = objekt";

    assertThatThrownBy(() -> compile(text))
        .hasMessageContainingAll(
            "converge.access.notes.readers is a rule for an unknown entity type",
            "converge.documents.note.schema is not a valid JSON Schema: /type");
  }

  @Test
  void theHashDependsOnTheRulesAlone() throws Exception {
    String note = "access.note.readers = \"[id]\"\n";
    String counter = "access.counter.like = note\n";
    String hash = compile(note + counter).hash();

    assertThat(hash).as("the hash in earlier releases").isEqualTo("a6bee9bb8d664962");
    assertThat(compile(counter + note + "documents.note.schema.type = object").hash())
        .isEqualTo(hash);
    assertThat(compile(note).hash()).isNotEqualTo(hash);
    assertThat(compile(note.replace("id", "'a'") + counter).hash()).isNotEqualTo(hash);
  }

  @Test
  void aSchemaAloneEnablesNoRules() throws Exception {
    AccessRules rules = compile("documents.note.schema.type = object");

    assertThat(rules.isEnabled()).isFalse();
    assertThat(rules.hash()).isEmpty();
    assertThat(rules.schema("note").orElseThrow().toString()).isEqualTo("{\"type\":\"object\"}");
  }
}
