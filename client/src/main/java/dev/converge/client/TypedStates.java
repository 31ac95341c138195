package dev.converge.client;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.time.format.DateTimeParseException;
import java.util.function.Function;

/** Maps states to an application's classes. Nodes render times as ISO 8601 strings. */
final class TypedStates {
  private static final ObjectMapper MAPPER =
      new ObjectMapper()
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .registerModule(
              new SimpleModule()
                  .addDeserializer(Instant.class, parsing(Instant::parse))
                  .addDeserializer(LocalDate.class, parsing(LocalDate::parse))
                  .addDeserializer(LocalTime.class, parsing(LocalTime::parse))
                  .addDeserializer(LocalDateTime.class, parsing(LocalDateTime::parse))
                  .addDeserializer(OffsetDateTime.class, parsing(OffsetDateTime::parse))
                  .addDeserializer(ZonedDateTime.class, parsing(ZonedDateTime::parse))
                  .addDeserializer(Duration.class, parsing(Duration::parse)));

  private TypedStates() {}

  static <T> T map(String id, JsonNode state, Class<T> type) {
    try {
      return MAPPER.treeToValue(state, type);
    } catch (JsonProcessingException | DateTimeParseException e) {
      throw new IllegalArgumentException(
          "the state of '" + id + "' does not fit " + type.getName() + ": " + e.getMessage(), e);
    }
  }

  private static <T> JsonDeserializer<T> parsing(Function<String, T> parse) {
    return new JsonDeserializer<T>() {
      @Override
      public T deserialize(JsonParser parser, DeserializationContext context) throws IOException {
        return parse.apply(parser.getText());
      }
    };
  }
}
