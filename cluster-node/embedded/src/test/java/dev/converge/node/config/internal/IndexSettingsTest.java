package dev.converge.node.config.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.LoadedConfig;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IndexSettingsTest {
  private static LoadedConfig load(String indexes) throws InvalidConfigException {
    return ConfigLoader.load(
        ConfigFactory.parseString(
            "converge { node.name = a, documents.note.sealed = [secret], indexes { %s } }"
                .formatted(indexes)));
  }

  @Test
  void indexesAreReadByTypeAndName() throws InvalidConfigException {
    LoadedConfig loaded =
        load("order { by-customer = [customer, placedAt], gone = null }, note.a = fields.city");
    assertThat(loaded.node().indexes())
        .isEqualTo(
            Map.of(
                "order", Map.of("by-customer", List.of("customer", "placedAt")),
                "note", Map.of("a", List.of("fields.city"))));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "note.a = [fields.secret.part] | sealed field",
        "note.a = [city] | use fields.city",
        "note.a = [text(fields.secret)] | sealed field",
        "note.a = [lower(fields.secret)] | sealed field",
        "note.a = [text(fields.a), fields.b] | separate index",
        "order.a = [text()] | dot-separated",
        "order.a = [] | 1 to 8",
        "order.a = [\"x..y\"] | dot-separated",
        "order.a = [\"items[0]\"] | without brackets",
        "order.\"by name\" = [name] | must have a name"
      })
  void anInvalidIndexIsRefusedWithItsCause(String indexes, String cause) {
    assertThatThrownBy(() -> load(indexes))
        .isInstanceOf(InvalidConfigException.class)
        .hasMessageContaining(cause);
  }
}
