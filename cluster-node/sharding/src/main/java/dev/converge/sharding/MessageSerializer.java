package dev.converge.sharding;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import dev.converge.replica.remote.Wire;
import dev.converge.sharding.Message.Batch;
import dev.converge.sharding.Message.Call;
import dev.converge.sharding.Message.Outcome;
import dev.converge.sharding.Message.Payload;
import dev.converge.sharding.Message.Reply;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/**
 * Writes messages between workers as CBOR. Unknown fields are ignored, so that a later release can
 * add some. Batches carry every forwarded request, and have a binary format that takes less CPU
 * time. Pekko creates it by name; it is not part of the API.
 */
public final class MessageSerializer extends SerializerWithStringManifest {
  private static final ObjectMapper CBOR =
      CBORMapper.builder().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();

  private static final Wire<Payload> PAYLOAD =
      Wire.of(Payload.class, Wire.STRING.nullableAt("stream"));

  private static final Wire<Call> CALL =
      Wire.of(
          Call.class,
          Wire.FIXED64.at("id"),
          Wire.FIXED64.nullableAt("expiresAt"),
          PAYLOAD.at("payload"));

  private static final Wire<Reply> REPLY =
      Wire.of(
          Reply.class,
          Wire.FIXED64.at("id"),
          Wire.STRING.as(Outcome::valueOf, Outcome::name).at("outcome"),
          PAYLOAD.at("payload"));

  private static final Wire<Batch> BATCH =
      Wire.of(Batch.class, CALL.list().at("calls"), REPLY.list().at("replies"));

  private static final Map<String, Class<? extends Message>> TYPES =
      Map.of(
          "locate/1", Message.Locate.class,
          "located/1", Message.Located.class,
          "call/1", Call.class,
          "reply/1", Reply.class,
          "batch/2", Batch.class,
          "reported/1", Message.Reported.class);

  private static final Map<Class<?>, String> MANIFESTS =
      TYPES.entrySet().stream().collect(Collectors.toMap(Map.Entry::getValue, Map.Entry::getKey));

  @Override
  public int identifier() {
    return 0x436f_5267;
  }

  @Override
  public String manifest(Object message) {
    return Objects.requireNonNull(MANIFESTS.get(message.getClass()));
  }

  @Override
  public byte[] toBinary(Object message) {
    try {
      return message instanceof Batch batch ? BATCH.encode(batch) : CBOR.writeValueAsBytes(message);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    Class<? extends Message> type = TYPES.get(manifest);
    if (type == null) {
      throw new NotSerializableException("unknown message " + manifest + "; upgrade this worker");
    }
    try {
      return type == Batch.class ? BATCH.decode(bytes) : CBOR.readValue(bytes, type);
    } catch (IOException | RuntimeException e) {
      throw new NotSerializableException("invalid message " + manifest + ": " + e.getMessage());
    }
  }
}
