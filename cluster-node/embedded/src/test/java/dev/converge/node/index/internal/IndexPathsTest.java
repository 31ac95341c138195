package dev.converge.node.index.internal;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.engine.fold.EventContext;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.Json;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class IndexPathsTest {
  record Touch() {}

  record Code(@JsonValue String value) {}

  record Line(String sku, int qty) {
    @JsonProperty
    public boolean isBulk() {
      return qty > 10;
    }
  }

  sealed interface Payment {}

  record Card(String brand) implements Payment {}

  record Cash(long cents) implements Payment {}

  record Order(
      @JsonProperty("buyer") String customer,
      Code code,
      List<Line> lines,
      Map<String, Line> byName,
      Optional<Payment> payment,
      Instant placed,
      JsonNode extra) {}

  static final class Orders extends ReplicatedEntity<Touch, Touch, Order> {
    @Override
    public Order emptyState() {
      return new Order(
          "", new Code(""), List.of(), Map.of(), Optional.empty(), Instant.EPOCH, Json.object());
    }

    @Override
    public Effect<Touch> onCommand(Order state, Touch command) {
      return Effect.persist(command);
    }

    @Override
    public Order onEvent(Order state, Touch event, EventContext context) {
      return state;
    }
  }

  private static final EntityType<Touch, Touch, Order> TYPE = EntityType.of("order", Orders::new);

  private static void declare(String path, boolean isServed) {
    IndexDefinition.declared(
        Map.of("order", Map.of("by-path", List.of(path))),
        List.of(TYPE),
        isServed ? List.of(HostedType.of(TYPE)) : List.of());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "buyer",
        "code",
        "lines.sku",
        "lines.bulk",
        "byName.any.qty",
        "payment.cents",
        "payment.@type",
        "placed",
        "extra.any.depth"
      })
  void aPathThatAStateCanHaveIsAccepted(String path) {
    assertThatCode(() -> declare(path, true)).doesNotThrowAnyException();
    assertThatCode(() -> declare(path, false)).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @CsvSource({
    "customer, Order has only the fields [buyer",
    "fields.buyer, Order has only",
    "lines.name, Line has only",
    "lines, Line is an object",
    "byName.any.name, Line has only",
    "payment.iban, has only",
    "buyer.name, String has no field name"
  })
  void aPathThatNoStateHasIsAnError(String path, String cause) {
    for (boolean isServed : new boolean[] {true, false}) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> declare(path, isServed))
          .withMessageContainingAll("converge.indexes.order.by-path", path, cause);
    }
  }
}
