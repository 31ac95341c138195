package dev.converge.node.config.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigUtil;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.Problem;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WebhookSettingsTest {
  private static final String SECRET = Base64.getEncoder().encodeToString(new byte[32]);

  @TempDir Path folder;
  private final List<Problem> warnings = new ArrayList<>();

  private WebhookSettings load(String more) throws Exception {
    Path key = folder.resolve("hook.key");
    if (!Files.exists(key)) {
      Files.writeString(key, SECRET);
    }
    String text =
        """
        converge.node.name = node-1
        converge.webhooks.billing { url = "https://billing.example/private", types = order, secret-file = %s }
        %s
        """;
    Path file =
        Files.writeString(
            folder.resolve("node.conf"),
            text.formatted(ConfigUtil.quoteString(key.toString()), more));
    return ConfigLoader.load(file, warnings::add).node().webhooks().get(0);
  }

  @Test
  void aWebhookWaitsForFinalityByDefaultAndShowsOnlyItsHost() throws Exception {
    WebhookSettings webhook = load("");
    assertThat(webhook.awaitsFinality()).isTrue();
    assertThat(webhook.types()).containsExactly("order");
    assertThat(webhook).hasToString("webhook 'billing' at https://billing.example");
    assertThat(warnings).isEmpty();
  }

  @Test
  void aRetirementBeforeTheSuspensionCausesAWarning() throws Exception {
    load("converge.replicas { suspend-after = 1m, retire-after = 1d }");
    assertThat(warnings).isEmpty();
    load("converge.replicas { suspend-after = 1m, retire-after = 30s }");
    assertThat(warnings).singleElement().asString().contains("retire-after", "below suspend-after");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16", "UTF-16LE", "UTF-16BE"})
  void aSecretFileInAnotherEncodingThanUtf8IsRefusedByName(String encoding) throws Exception {
    Files.writeString(folder.resolve("hook.key"), SECRET, Charset.forName(encoding));
    assertThatThrownBy(() -> load(""))
        .hasMessageContainingAll("billing.secret-file", "hook.key:1 is not UTF-8");
  }

  @Test
  void aSecretFileMayHaveAByteOrderMarkAPrefixAndSeveralLines() throws Exception {
    String text = "\uFEFFwhsec_" + SECRET + " \r\n\r\n" + SECRET + "\r\n";
    Files.writeString(folder.resolve("hook.key"), text);
    assertThat(load("").secrets())
        .hasSize(2)
        .allSatisfy(secret -> assertThat(secret.getEncoded()).isEqualTo(new byte[32]));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "cHJpdmF0ZQ==", "private words that are not in Base64 at all!"})
  void anUnusableSecretIsRejectedWithoutQuotingIt(String secret) throws Exception {
    Files.writeString(folder.resolve("hook.key"), secret);
    assertThatThrownBy(() -> load(""))
        .hasMessageContainingAll("billing.secret-file", "openssl rand")
        .hasMessageNotContainingAny("private", "cHJpdmF0ZQ");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          url = "ftp://billing.example/private"       | must be an http or https URL
          url = "https://ada:private@billing.example" | without a user name
          url = "billing.example/private"             | must be an http or https URL
          url = "http://billing_api/private"          | no underscore
          url = null                                  | billing.url
          types = []                                  | one or more entity types
          secret-file = missing.key                   | not a readable file
          secret-file = null                          | billing.secret-file
          when = later                                | final, stored
          typs = [order]                              | did you mean
          """)
  void anInvalidSettingIsNamed(String setting, String message) {
    assertThatThrownBy(() -> load("converge.webhooks.billing." + setting))
        .isInstanceOf(InvalidConfigException.class)
        .hasMessageContaining(message)
        .hasMessageNotContaining("private");
  }
}
