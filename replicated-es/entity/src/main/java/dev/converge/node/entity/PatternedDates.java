package dev.converge.node.entity;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import java.text.ParsePosition;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoField;
import java.time.temporal.Temporal;
import java.time.temporal.TemporalAccessor;
import org.jspecify.annotations.Nullable;

/**
 * Reads the dates of a command that have a {@link JsonFormat} pattern. Its error names the pattern,
 * and it refuses 31 February, which Jackson would move to the end of the month.
 */
final class PatternedDates extends DelegatingDeserializer {
  private static final long serialVersionUID = 1L;

  private final String pattern;

  private PatternedDates(JsonDeserializer<?> lenient, String pattern) {
    super(lenient);
    this.pattern = pattern;
  }

  static Module module() {
    return new SimpleModule("converge-patterned-dates")
        .setDeserializerModifier(
            new BeanDeserializerModifier() {
              @Override
              public JsonDeserializer<?> modifyDeserializer(
                  DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> found) {
                return Temporal.class.isAssignableFrom(bean.getBeanClass())
                    ? new PatternedDates(found, "")
                    : found;
              }
            });
  }

  @Override
  protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> lenient) {
    return new PatternedDates(lenient, pattern);
  }

  @Override
  public JsonDeserializer<?> createContextual(
      DeserializationContext context, @Nullable BeanProperty property) throws JsonMappingException {
    JsonDeserializer<?> lenient =
        context.handlePrimaryContextualization(
            _delegatee, property, context.constructType(handledType()));
    JsonFormat.Value format = findFormatOverrides(context, property, handledType());
    return format != null && format.hasPattern()
        ? new PatternedDates(lenient, format.getPattern())
        : lenient;
  }

  @Override
  public Object deserialize(JsonParser parser, DeserializationContext context) throws IOException {
    String text = parser.hasToken(JsonToken.VALUE_STRING) ? parser.getText() : "";
    Object date;
    try {
      date = super.deserialize(parser, context);
    } catch (JsonMappingException e) {
      throw JsonMappingException.from(parser, "it must have the format " + pattern, e);
    }
    ChronoField day = ChronoField.DAY_OF_MONTH;
    TemporalAccessor written =
        DateTimeFormatter.ofPattern(pattern, context.getLocale())
            .parseUnresolved(text, new ParsePosition(0));
    if (date instanceof TemporalAccessor read
        && read.isSupported(day)
        && written != null
        && written.isSupported(day)
        && written.getLong(day) > read.range(day).getMaximum()
        && read.get(day) == read.range(day).getMaximum()) {
      throw JsonMappingException.from(parser, "its month has no day " + written.getLong(day));
    }
    return date;
  }
}
