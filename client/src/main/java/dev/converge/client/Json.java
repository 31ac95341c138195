package dev.converge.client;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ValueNode;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.math.BigDecimal;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;

/**
 * The JSON mapper. It has its own class because it is slow to initialize, and a program that only
 * calls {@link ConvergeClient#send} never needs it.
 */
final class Json {
  static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .addModule(OptionalForms.module())
          .addModule(
              new SimpleModule()
                  .addSerializer(TemporalAccessor.class, ToStringSerializer.instance)
                  .addSerializer(TemporalAmount.class, ToStringSerializer.instance))
          .build();

  /** Reads every decimal as a {@code BigDecimal}. */
  static final ObjectReader EXACT =
      MAPPER.reader(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

  /**
   * Reads a decimal as a double, which callers may rely on, unless that would round it or drop
   * zeros.
   */
  static final ObjectReader LOSSLESS = EXACT.with(new DoublesIfExact());

  private Json() {}

  private static final class DoublesIfExact extends JsonNodeFactory {
    private static final long serialVersionUID = 1L;

    @Override
    @SuppressWarnings("BigDecimalEquals") // the scale matters
    public ValueNode numberNode(BigDecimal value) {
      double rounded = value.doubleValue();
      if (!Double.isFinite(rounded)) {
        return super.numberNode(value);
      }
      BigDecimal back = BigDecimal.valueOf(rounded);
      return back.equals(value)
          ? numberNode(rounded)
          : back.stripTrailingZeros().equals(value)
              ? new Shortest(rounded)
              : super.numberNode(value);
    }
  }

  /** A number such as 0.0001, to which the notation of doubles would add a zero. */
  private static final class Shortest extends DoubleNode {
    private static final long serialVersionUID = 1L;

    Shortest(double value) {
      super(value);
    }

    @Override
    public BigDecimal decimalValue() {
      return super.decimalValue().stripTrailingZeros();
    }
  }
}
