package dev.converge.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.storage.StringConverter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectorSettingsTest {
  private static final String URL = "http://127.0.0.1:8551";

  private final ConvergeSourceConnector connector = new ConvergeSourceConnector();

  /** Returns a valid configuration, with further keys and values in turn. */
  static Map<String, String> valid(String urls, String types, String... more) {
    Map<String, String> all = new HashMap<>(Map.of("converge.urls", urls, "converge.types", types));
    all.put("key.converter", StringConverter.class.getName());
    all.put("value.converter", StringConverter.class.getName());
    for (int i = 0; i < more.length; i += 2) {
      all.put(more[i], more[i + 1]);
    }
    return all;
  }

  private List<String> errors(Map<String, String> properties) {
    return connector.validate(properties).configValues().stream()
        .flatMap(value -> value.errorMessages().stream())
        .toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          converge.urls    | ''                      | converge.urls must be
          converge.urls    | node-1:8551             | converge.urls must be
          converge.urls    | http://a:secret@node-1  | without credentials
          converge.types   | ''                      | converge.types must be
          converge.types   | order,,job              | converge.types must be
          converge.types   | order&from=end          | converge.types must be
          converge.token   | a secret                | converge.token must
          payload          | both                    | events, states
          topic.prefix     | a/b                     | only the characters
          heartbeat.topic  | converge.order          | would share the topic
          page.size        | 5001                    | no more than 5000
          page.size        | many                    | Not a number
          value.converter  | JsonConverter           | set value.converter to
          errors.tolerance | ALL                     | would drop the events
          """)
  void an_invalid_setting_is_reported_without_secrets(String key, String value, String message) {
    assertThat(String.join("\n", errors(valid(URL, "order", key, value))))
        .contains(message)
        .doesNotContain("secret");
  }

  @Test
  void an_empty_configuration_names_what_is_missing() {
    assertThat(String.join("\n", errors(Map.of())))
        .contains("converge.urls", "converge.types", "key.converter", "value.converter");
  }

  @Test
  void the_token_is_a_password() {
    assertThat(connector.config().configKeys().get("converge.token").type)
        .isEqualTo(ConfigDef.Type.PASSWORD);
  }

  @Test
  void each_type_goes_to_exactly_one_task() {
    connector.start(valid(URL, "a, b, c"));
    assertThat(connector.taskConfigs(2))
        .extracting(task -> task.get("converge.types"))
        .containsExactly("a,b", "c");
    assertThat(connector.taskConfigs(8))
        .extracting(task -> task.get("converge.types"))
        .containsExactly("a", "b", "c");
  }

  @Test
  void offsets_keep_their_stored_format_and_malformed_ones_can_only_be_removed() {
    assertThat(Offsets.json("order", "c1"))
        .isEqualTo("{\"partition\":{\"type\":\"order\"},\"offset\":{\"cursor\":\"c1\"}}");
    assertThat(
            connector.alterOffsets(
                Map.of(), Map.of(Map.of("type", "order"), Map.of("cursor", "end"))))
        .isTrue();
    assertThat(
            connector.alterOffsets(
                Map.of(), Collections.singletonMap(Map.of("table", "order"), null)))
        .isTrue();
    assertThatThrownBy(() ->
            connector.alterOffsets(Map.of(), Map.of(Map.of("type", "order"), Map.of("cursor", 7))))
        .isInstanceOf(ConnectException.class)
        .hasMessageContaining("the format is");
  }

  @Test
  void the_manual_lists_every_setting_and_its_example_is_valid() throws IOException {
    String page = Manual.page();
    connector.config().names().forEach(name -> assertThat(page).contains("| `" + name + "` |"));
    Map<String, String> example = Manual.settings(0);
    assertThat(example).containsEntry("connector.class", ConvergeSourceConnector.class.getName());
    assertThat(errors(example)).isEmpty();
  }

  @Test
  void connect_can_render_the_advice_on_a_converter() {
    Map<String, String> properties = new HashMap<>(valid("http://node-1:8551", "order"));
    properties.put("value.converter", "org.apache.kafka.connect.json.JsonConverter");
    assertThat(new ConvergeSourceConnector().validate(properties).configValues())
        .filteredOn(it -> it.name().equals("value.converter"))
        .singleElement()
        .satisfies(it -> ConfigDef.convertToString(it.value(), ConfigDef.Type.CLASS));
  }
}
