package dev.converge.client;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ValueNode;
import java.math.BigDecimal;

/**
 * The JSON mapper. It has its own class because it is slow to initialize, and a program that only
 * calls {@link ConvergeClient#send} never needs it.
 */
final class Json {
  static final ObjectMapper MAPPER = new ObjectMapper();

  /** Reads every decimal as a {@code BigDecimal}. */
  static final ObjectReader EXACT =
      MAPPER.reader(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

  /** Reads a decimal as a double, which callers may rely on, unless that would round it. */
  static final ObjectReader LOSSLESS = EXACT.with(new DoublesIfExact());

  private Json() {}

  private static final class DoublesIfExact extends JsonNodeFactory {
    private static final long serialVersionUID = 1L;

    @Override
    public ValueNode numberNode(BigDecimal value) {
      double rounded = value.doubleValue();
      return Double.isFinite(rounded) && BigDecimal.valueOf(rounded).compareTo(value) == 0
          ? numberNode(rounded)
          : super.numberNode(value);
    }
  }
}
