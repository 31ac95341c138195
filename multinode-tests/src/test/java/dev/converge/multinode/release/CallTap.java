package dev.converge.multinode.release;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import dev.converge.sharding.MessageSerializer;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/**
 * Records the calls of one worker of this JVM as they cross the network. It reads only their
 * envelope, so it depends on no service's codec. Pekko creates it by name.
 */
public final class CallTap extends SerializerWithStringManifest {
  static final String SETTINGS =
      "pekko.actor.serializers.converge-region = \"" + CallTap.class.getName() + "\"\n";

  private static final CBORMapper CBOR = new CBORMapper();
  private static final Map<Long, JsonNode> OPEN = new ConcurrentHashMap<>();
  private static final Queue<Crossing> DONE = new ConcurrentLinkedQueue<>();
  private static final Queue<String> FAILED = new ConcurrentLinkedQueue<>();

  private final MessageSerializer serializer = new MessageSerializer();

  /**
   * A call that its service has answered.
   *
   * @param isInline whether the messages had all the bytes, which large ones stream instead
   */
  record Crossing(String caller, boolean isPoll, boolean isInline, WorkerCall call) {}

  /** Forgets the calls of the regions that ran earlier in this JVM. */
  static void reset() {
    OPEN.clear();
    DONE.clear();
    FAILED.clear();
  }

  /** Returns the answered calls so far, in the order of their responses. */
  static List<Crossing> crossings() {
    return List.copyOf(DONE);
  }

  /** Returns the calls whose service was unknown or has thrown. */
  static List<String> failures() {
    return List.copyOf(FAILED);
  }

  @Override
  public int identifier() {
    return serializer.identifier();
  }

  @Override
  public String manifest(Object message) {
    return serializer.manifest(message);
  }

  @Override
  public byte[] toBinary(Object message) {
    return serializer.toBinary(noted(message, manifest(message)));
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    return noted(serializer.fromBinary(bytes, manifest), manifest);
  }

  private static Object noted(Object sent, String manifest) {
    try {
      JsonNode message = CBOR.valueToTree(sent);
      Iterable<JsonNode> calls =
          manifest.equals("call/1") ? List.of(message) : message.path("calls");
      calls.forEach(call -> OPEN.put(call.path("id").asLong(), call));
      for (JsonNode reply :
          manifest.equals("reply/1") ? List.of(message) : message.path("replies")) {
        JsonNode call = OPEN.remove(reply.path("id").asLong());
        if (call != null) {
          answered(call, reply);
        }
      }
      return sent;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void answered(JsonNode call, JsonNode reply) throws IOException {
    String service = call.path("service").asText();
    String caller = call.path("caller").asText();
    byte[] response = reply.at("/payload/bytes").binaryValue();
    String outcome = reply.path("outcome").asText();
    if (outcome.equals("FAILED")) {
      FAILED.add(caller + " called " + service + ": " + new String(response, UTF_8));
    } else if (outcome.equals("DONE")) {
      HexFormat hex = HexFormat.of();
      String request = hex.formatHex(call.at("/payload/bytes").binaryValue());
      int partition = call.path("partition").asInt();
      DONE.add(
          new Crossing(
              caller,
              call.path("isPoll").asBoolean(),
              !call.at("/payload/stream").isTextual() && !reply.at("/payload/stream").isTextual(),
              new WorkerCall(service, partition, false, request, hex.formatHex(response))));
    }
  }
}
