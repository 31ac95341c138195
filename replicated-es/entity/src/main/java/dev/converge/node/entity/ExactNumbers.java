package dev.converge.node.entity;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.deser.std.NumberDeserializers;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.BigIntegerNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import dev.converge.entity.internal.json.Numbers;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the exact numbers of a command in every notation that has their value: an integer also as
 * {@code 5.0}, and a number that JavaScript cannot represent also as a string.
 */
final class ExactNumbers extends DelegatingDeserializer {
  private static final long serialVersionUID = 1L;
  private static final Set<Class<?>> WIDE =
      Set.of(BigDecimal.class, BigInteger.class, Long.class, long.class);
  private static final Set<Class<?>> NARROW =
      Set.of(Integer.class, int.class, Short.class, short.class, Byte.class, byte.class);

  private static final Pattern NUMBER =
      Pattern.compile("(?=.{1,1000}$)-?\\d+(\\.\\d+)?([eE][+-]?\\d{1,4})?");

  private ExactNumbers(JsonDeserializer<?> strict) {
    super(strict);
  }

  static Module module() {
    return new SimpleModule("converge-exact-numbers")
        .setDeserializerModifier(
            new BeanDeserializerModifier() {
              @Override
              public JsonDeserializer<?> modifyDeserializer(
                  DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> found) {
                Class<?> type = bean.getBeanClass();
                boolean isJacksons =
                    found.getClass().getEnclosingClass() == NumberDeserializers.class;
                return isJacksons && (WIDE.contains(type) || NARROW.contains(type))
                    ? new ExactNumbers(found)
                    : found;
              }
            });
  }

  @Override
  protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> strict) {
    return new ExactNumbers(strict);
  }

  @Override
  public Object deserialize(JsonParser parser, DeserializationContext context) throws IOException {
    JsonNode number = respelled(parser);
    if (number == null) {
      return super.deserialize(parser, context);
    }
    try (JsonParser plain = number.traverse()) {
      plain.nextToken();
      return super.deserialize(plain, context);
    }
  }

  /** Returns the token in the notation that Jackson accepts; null to leave it as it is. */
  private @Nullable JsonNode respelled(JsonParser parser) throws IOException {
    BigDecimal number;
    if (parser.hasToken(JsonToken.VALUE_NUMBER_FLOAT) && !parser.isNaN()) {
      number = parser.getDecimalValue();
    } else if (parser.hasToken(JsonToken.VALUE_STRING)
        && WIDE.contains(handledType())
        && NUMBER.matcher(parser.getText()).matches()) {
      number = new BigDecimal(parser.getText());
      Numbers.check(DecimalNode.valueOf(number));
    } else {
      return null;
    }
    if (handledType() == BigDecimal.class) {
      return DecimalNode.valueOf(number);
    }
    BigInteger whole = Numbers.whole(DecimalNode.valueOf(number));
    return whole == null ? null : BigIntegerNode.valueOf(whole);
  }
}
