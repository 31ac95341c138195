package dev.converge.multinode.suite;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.multinode.suite.DistantCluster.Condition;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Writes random data of a given size, and tells when a node has it. */
final class Payloads {
  private static final int FIELD_BYTES = 400;

  /** The approximate size of a document's row. */
  private static final int DOCUMENT_BYTES = 600;

  private static final int VALUE_BYTES = 200_000;
  private static final int BULK = 1_000;
  private static final int PIECE_BYTES = 512 << 10;

  private final DistantCluster cluster;
  private final Random random = new Random(1);
  private int names;

  /** Data that was written. */
  interface Payload {
    boolean isAt(int node) throws IOException;

    default List<Condition> atAllNodes() {
      return DistantCluster.ALL.stream().<Condition>map(node -> () -> isAt(node)).toList();
    }
  }

  Payloads(DistantCluster cluster) {
    this.cluster = cluster;
  }

  Payload documents(int writer, int bytes) throws IOException {
    String prefix = newPrefix();
    int count = bytes / DOCUMENT_BYTES;
    List<Object> commands = new ArrayList<>();
    for (int i = 1; i <= count; i++) {
      commands.add(Map.of("id", prefix + i, "body", patch(text(FIELD_BYTES))));
      if (commands.size() == BULK || i == count) {
        JsonNode results = cluster.post(writer, "/v1/entities/order", Map.of("commands", commands));
        assertThat(results.findValues("detail")).as("refused commands").isEmpty();
        commands.clear();
      }
    }
    // The list is expensive, so it waits for the last document.
    return node ->
        count(node, "/v1/entities/order", "ids", prefix + count) == 1
            && count(node, "/v1/entities/order", "ids", prefix) == count;
  }

  Payload storeValues(int writer, int bytes) throws IOException {
    String prefix = newPrefix();
    int count = Math.max(1, bytes / VALUE_BYTES);
    for (int i = 0; i < count; i++) {
      Object set = Map.of("type", "lwwregister", "op", "set", "value", text(bytes / count));
      cluster.post(writer, "/v1/data/" + prefix + i, set);
    }
    return node -> count(node, "/v1/data", "keys", prefix) == count;
  }

  Payload attachment(int writer, int bytes) throws IOException {
    byte[] content = bytes(bytes);
    String hash = sha256(content);
    String entity = "/v1/entities/order/" + newPrefix();
    String file = entity + "/files/" + hash;
    cluster.post(writer, entity + "?write=3", patch(Map.of("$file", hash, "size", bytes)));
    for (int offset = 0; offset < bytes; offset += PIECE_BYTES) {
      upload(
          writer,
          file,
          offset,
          Arrays.copyOfRange(content, offset, Math.min(bytes, offset + PIECE_BYTES)));
    }
    return node -> upload(node, file, 0, new byte[0]).path("complete").asBoolean();
  }

  private JsonNode upload(int node, String file, int offset, byte[] piece) throws IOException {
    return cluster.send(
        node,
        "PATCH",
        file,
        piece,
        "Content-Type: application/octet-stream",
        "Upload-Offset: " + offset);
  }

  private int count(int node, String list, String field, String prefix) throws IOException {
    int count = 0;
    String after = "";
    while (true) {
      JsonNode page = cluster.get(node, list + "?limit=" + BULK + "&prefix=" + prefix + after);
      count += page.path(field).size();
      if (!page.path("next").isTextual()) {
        return count;
      }
      after = "&after=" + page.path("next").asText();
    }
  }

  private String newPrefix() {
    return "p" + ++names + "-";
  }

  private static Object patch(Object value) {
    return Map.of("command", "patch", "fields", Map.of("value", value));
  }

  private String text(int length) {
    return Base64.getEncoder().encodeToString(bytes(length * 3 / 4));
  }

  private byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  private static String sha256(byte[] content) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
