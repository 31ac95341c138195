package dev.converge.node.config.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigUtil;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.LoadedConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.Problem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AccessSettingsTest {
  private static final String JWT =
      "security.jwt { issuer = \"https://id.example\", audience = a }\n";

  @TempDir Path folder;
  private final List<Problem> warnings = new ArrayList<>();

  private LoadedConfig load(String text) throws Exception {
    String file = "converge { node.name = a\n" + text + "\n}";
    return ConfigLoader.load(Files.writeString(folder.resolve("node.conf"), file), warnings::add);
  }

  private AccessSettings settings(String text) throws Exception {
    LoadedConfig config = load(text);
    return config.node().rules().access();
  }

  @Test
  void thereAreNoRulesByDefault() throws Exception {
    assertThat(settings("").isEmpty()).isTrue();
    assertThat(settings("").rules()).isEmpty();
    assertThat(NodeConfig.builder("a").build().rules().access().maxLag()).isEmpty();
  }

  @Test
  void rulesAreReadByTypeAndNullRemovesOne() throws Exception {
    String text = "access { max-lag = 5m, cart.readers = r, text.like = cart, list = null }";
    AccessSettings settings = settings(JWT + text);

    assertThat(settings.rules()).containsOnlyKeys("cart", "text");
    assertThat(settings.maxLag()).contains(Duration.ofMinutes(5));
    assertThat(settings.rules().keySet()).containsExactly("cart", "text");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          access.cart.update = u                                   | access.cart must have readers
          access.cart { readers = r, updte = u }                   | did you mean converge.access.cart.update?
          access.cart.readers = [a]                                | must be a CEL expression in quotes
          access.cart { readers = r, delete = d }                  | document types, but converge.documents does not declare
          access.cart { readers = r, grants = g }                  | grants requires converge.documents.cart
          access.text.like = text                                  | which has no readers of its own
          access { cart.readers = r, text { like = cart, create = c } } | not both
          access.max-lag = soon                                    | must be off or a duration
          access.cart.readers = r, security.without-token = read   | without-token must be none
          documents.job.schema = [a]                               | must be a JSON Schema object or the path
          """)
  void aMistakeIsReported(String text, String message) {
    assertThatThrownBy(() -> load(JWT + text))
        .isInstanceOf(InvalidConfigException.class)
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "on-create-create = merge",
        "on-delete-update = update-wins",
        "resolver = manual",
        "resolver = last-edit-wins"
      })
  void grantsRequireThatARemovalAlwaysWins(String weaker) throws Exception {
    String text =
        """
        access.member { readers = r, grants = g }
        documents.member.on-create-create = first-wins
        """;

    assertThat(settings(text).rules()).containsKey("member");
    assertThatThrownBy(() -> load(text + "documents.member." + weaker))
        .hasMessageContaining("converge.access.member.grants requires");
  }

  @Test
  void rulesOutsideTheConvergeSectionAreAnError() throws Exception {
    Path file = folder.resolve("misplaced.conf");
    Files.writeString(file, "converge.node.name = a\naccess.cart.readers = r");

    assertThatThrownBy(() -> ConfigLoader.load(file))
        .hasMessageContaining("did you mean converge.access.cart.readers?");
  }

  @Test
  void aSchemaFileIsReadOnlyWhenItIsNeeded() throws Exception {
    Path file = folder.resolve("job.json");
    LoadedConfig config = load("documents.job.schema = " + ConfigUtil.quoteString(file.toString()));

    AccessSettings settings = config.node().rules().access();
    List<Problem> problems = new ArrayList<>();

    assertThat(settings.readSchemas(problems::add)).isEmpty();
    assertThat(problems)
        .singleElement()
        .asString()
        .contains("converge.documents.job.schema", file + ", which does not exist");
    Files.writeString(file, "{}");
    assertThat(settings.readSchemas(problems::add).values())
        .extracting(AccessSettings.Source::text)
        .containsExactly("{}");
  }
}
