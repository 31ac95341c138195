package dev.converge.client;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.deser.ContextualDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.ContextualSerializer;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQuery;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The classes of {@code java.time} as ISO 8601 strings, or in the pattern of a {@link JsonFormat}.
 */
final class TimeForms {
  private TimeForms() {}

  /**
   * The string form of one class.
   *
   * @param query null for a class that has no patterns
   */
  private record Form<T>(
      Class<T> type, Function<String, T> parse, @Nullable TemporalQuery<T> query) {
    @Nullable DateTimeFormatter pattern(MapperConfig<?> config, @Nullable BeanProperty property) {
      JsonFormat.Value format = property == null ? null : property.findPropertyFormat(config, type);
      if (query == null || format == null || !format.hasPattern()) {
        return null;
      }
      DateTimeFormatter pattern =
          DateTimeFormatter.ofPattern(
              format.getPattern(), format.hasLocale() ? format.getLocale() : config.getLocale());
      return format.hasTimeZone() ? pattern.withZone(format.getTimeZone().toZoneId()) : pattern;
    }
  }

  static Module module() {
    SimpleModule module = new SimpleModule("converge-times");
    add(module, new Form<>(Instant.class, Instant::parse, Instant::from));
    add(module, new Form<>(LocalDate.class, LocalDate::parse, LocalDate::from));
    add(module, new Form<>(LocalTime.class, LocalTime::parse, LocalTime::from));
    add(module, new Form<>(LocalDateTime.class, LocalDateTime::parse, LocalDateTime::from));
    add(module, new Form<>(OffsetTime.class, OffsetTime::parse, OffsetTime::from));
    add(module, new Form<>(OffsetDateTime.class, OffsetDateTime::parse, OffsetDateTime::from));
    add(module, new Form<>(ZonedDateTime.class, ZonedDateTime::parse, ZonedDateTime::from));
    add(module, new Form<>(Year.class, Year::parse, Year::from));
    add(module, new Form<>(YearMonth.class, YearMonth::parse, YearMonth::from));
    add(module, new Form<>(MonthDay.class, MonthDay::parse, MonthDay::from));
    add(module, new Form<>(Duration.class, Duration::parse, null));
    add(module, new Form<>(Period.class, Period::parse, null));
    add(module, new Form<>(ZoneId.class, ZoneId::of, null));
    add(module, new Form<>(ZoneOffset.class, ZoneOffset::of, null));
    return module;
  }

  private static <T> void add(SimpleModule module, Form<T> form) {
    module.addSerializer(form.type(), new Writer<>(form, null));
    module.addDeserializer(form.type(), new Reader<>(form, null));
    module.addKeyDeserializer(
        form.type(),
        new KeyDeserializer() {
          @Override
          public Object deserializeKey(String key, DeserializationContext context)
              throws IOException {
            return new Reader<>(form, null).parse(key, context);
          }
        });
  }

  private static final class Writer<T> extends JsonSerializer<T> implements ContextualSerializer {
    private final Form<T> form;
    private final @Nullable DateTimeFormatter pattern;

    Writer(Form<T> form, @Nullable DateTimeFormatter pattern) {
      this.form = form;
      this.pattern = pattern;
    }

    @Override
    public JsonSerializer<?> createContextual(
        SerializerProvider provider, @Nullable BeanProperty property) {
      return new Writer<>(form, form.pattern(provider.getConfig(), property));
    }

    @Override
    public void serialize(T value, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      out.writeString(
          pattern == null ? value.toString() : pattern.format((TemporalAccessor) value));
    }
  }

  private static final class Reader<T> extends JsonDeserializer<T>
      implements ContextualDeserializer {
    private final Form<T> form;
    private final @Nullable DateTimeFormatter pattern;

    Reader(Form<T> form, @Nullable DateTimeFormatter pattern) {
      this.form = form;
      this.pattern = pattern;
    }

    @Override
    public JsonDeserializer<?> createContextual(
        DeserializationContext context, @Nullable BeanProperty property) {
      return new Reader<>(form, form.pattern(context.getConfig(), property));
    }

    @Override
    public T deserialize(JsonParser parser, DeserializationContext context) throws IOException {
      return parse(parser.getText(), context);
    }

    T parse(String text, DeserializationContext context) throws IOException {
      TemporalQuery<T> query = form.query();
      try {
        return pattern == null || query == null
            ? form.parse().apply(text)
            : pattern.parse(text, query);
      } catch (DateTimeException e) {
        throw context.weirdStringException(text, form.type(), e.getMessage());
      }
    }
  }
}
