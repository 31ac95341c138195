package dev.converge.node.cli;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.converge.entity.internal.codec.StateTrees;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.pekko.migration.MigrationAdapter;
import dev.converge.pekko.migration.OldEvent;
import dev.converge.pekko.migration.OldPayload;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads old events in JSON or in the CBOR of Pekko's Jackson serializer, also gzipped. A type that
 * parses events gets them in the form of its histories; others need classes like the old ones.
 *
 * @param <E> the type's events
 */
public final class JsonMigration<E> implements MigrationAdapter<E> {
  private static final int LONGEST = 64 << 20;
  private static final int JACKSON_CBOR = 33;

  /** Keeps the scale of decimals, on which their equality depends. */
  private static final JsonMapper EXACT =
      JsonMapper.builder()
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .build();

  private final HostedType<?, E, ?> hosted;

  /** Null if the type parses its events, or its classes are unknown. */
  private final @Nullable JacksonEvents<E> classes;

  public JsonMigration(HostedType<?, E, ?> hosted) {
    this.hosted = hosted;
    this.classes = classesOf(hosted);
  }

  private static <E> @Nullable JacksonEvents<E> classesOf(HostedType<?, E, ?> hosted) {
    try {
      Class<?> parser = hosted.getClass().getMethod("event", Fields.class).getDeclaringClass();
      return parser == HostedType.class ? new JacksonEvents<>(hosted.type()) : null;
    } catch (NoSuchMethodException | IllegalArgumentException e) {
      return null; // the type then asks for an adapter
    }
  }

  @Override
  public String type() {
    return hosted.type().name();
  }

  @Override
  public Optional<E> event(OldEvent old) {
    OldPayload payload = (OldPayload) old.event();
    byte[] bytes = plain(payload);
    boolean isCbor = payload.serializer() == JACKSON_CBOR;
    if (classes != null) {
      return Optional.of(
          classes.read(isCbor ? StateTrees.read(bytes) : exact(bytes), payload.manifest()));
    }
    Fields fields = Fields.of("the event", isCbor ? StateTrees.read(bytes) : Json.read(bytes));
    E event = hosted.event(fields);
    fields.end();
    return Optional.of(event);
  }

  private static JsonNode exact(byte[] json) {
    try {
      return EXACT.readTree(json);
    } catch (IOException e) {
      throw new BadInputException(
          "the event is not JSON, so it needs a MigrationAdapter: " + e.getMessage());
    }
  }

  private static byte[] plain(OldPayload payload) {
    byte[] bytes = payload.bytes();
    boolean isGzip = bytes.length > 2 && bytes[0] == 0x1f && bytes[1] == (byte) 0x8b;
    if (!isGzip) {
      return bytes;
    }
    try (GZIPInputStream in = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
      byte[] plain = in.readNBytes(LONGEST + 1);
      if (plain.length > LONGEST) {
        throw new BadInputException("the decompressed event exceeds " + LONGEST + " bytes");
      }
      return plain;
    } catch (IOException e) {
      throw new BadInputException("invalid gzip data: " + e.getMessage());
    }
  }
}
