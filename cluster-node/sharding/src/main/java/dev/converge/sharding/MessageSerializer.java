package dev.converge.sharding;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/**
 * Writes messages between workers as CBOR. Unknown fields are ignored, so that a later release can
 * add some. Pekko creates it by name; it is not part of the API.
 */
public final class MessageSerializer extends SerializerWithStringManifest {
  private static final ObjectMapper CBOR =
      CBORMapper.builder().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();

  private static final Map<String, Class<? extends Message>> TYPES =
      Map.of(
          "locate/1", Message.Locate.class,
          "located/1", Message.Located.class,
          "call/1", Message.Call.class,
          "reply/1", Message.Reply.class,
          "batch/1", Message.Batch.class,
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
      return CBOR.writeValueAsBytes(message);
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
      return CBOR.readValue(bytes, type);
    } catch (IOException e) {
      throw new NotSerializableException("invalid message " + manifest + ": " + e.getMessage());
    }
  }
}
