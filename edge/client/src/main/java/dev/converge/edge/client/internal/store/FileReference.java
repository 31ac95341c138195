package dev.converge.edge.client.internal.store;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.edge.client.crypto.AesGcm;
import dev.converge.node.json.Json;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;

/**
 * The value by which a document names an attachment.
 *
 * @param hash the SHA-256 of the stored bytes
 * @param size the number of stored bytes
 * @param key for a file of a sealed field, the key that encrypts the stored bytes; else null
 */
public record FileReference(String hash, int size, @Nullable SecretKey key) {
  private static final String HASH = "$file";

  /** Reads a reference; throws {@link IllegalArgumentException} if the value is not one. */
  public static FileReference of(JsonNode json) {
    String hash = json.path(HASH).asText("");
    JsonNode size = json.path("size");
    if (!hash.matches("[0-9a-f]{64}") || !size.canConvertToInt() || size.intValue() < 0) {
      throw new IllegalArgumentException(
          "a file reference must have a SHA-256 in '$file' and a 'size' below 2 GiB; pass an"
              + " element of the array to which the file was attached");
    }
    String key = json.path("key").asText("");
    return new FileReference(
        hash, size.intValue(), key.isEmpty() ? null : AesGcm.key(Base64.getDecoder().decode(key)));
  }

  /** Adds the hashes of the references that a command writes, at any depth. */
  public static void collect(JsonNode value, Set<String> hashes) {
    if (value.path("op").asText("").equalsIgnoreCase("pull") && value.has("path")) {
      return;
    }
    String hash = value.path(HASH).asText("");
    if (value.path("size").isNumber() && hash.matches("[0-9a-f]{64}")) {
      hashes.add(hash);
    }
    for (JsonNode inner : value) {
      collect(inner, hashes);
    }
  }

  /** Returns the reference as a new array element. */
  public JsonNode json(String mediaType) {
    ObjectNode json = Json.object().put("id", UUID.randomUUID().toString());
    json.put(HASH, hash).put("size", size).put("type", mediaType);
    if (key != null) {
      json.put("key", Base64.getEncoder().withoutPadding().encodeToString(key.getEncoded()));
    }
    return json;
  }

  /** Returns the name of the field that announces an encrypted reference to nodes. */
  public String marker() {
    return HASH + ":" + hash + ":" + size;
  }

  public static boolean isMarker(String field) {
    return field.startsWith(HASH + ":");
  }

  /** Returns the content of the stored bytes; empty if they do not match the key. */
  public Optional<byte[]> content(byte[] stored) {
    return key == null ? Optional.of(stored) : AesGcm.decrypt(key, stored, List.of());
  }
}
