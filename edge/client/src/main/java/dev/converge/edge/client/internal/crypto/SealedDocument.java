package dev.converge.edge.client.internal.crypto;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.crypto.AesGcm;
import dev.converge.edge.client.crypto.Sealing;
import dev.converge.edge.client.crypto.Unreadable;
import dev.converge.edge.protocol.internal.Decision;
import dev.converge.entity.internal.builtin.PathEdits;
import dev.converge.entity.internal.builtin.SealedValue;
import dev.converge.node.entity.PathEdit;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Json;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import javax.crypto.SecretKey;

/** A stored document with encrypted fields: decrypts it for views, and encrypts commands to it. */
public final class SealedDocument {
  private final Sealing sealing;
  private final EntityName name;
  private final JsonNode stored;
  private final Map<String, JsonNode> readable = new TreeMap<>();
  private final Map<String, Unreadable> unreadable = new TreeMap<>();

  /** Decrypts a state in the form that HTTP shows. */
  public SealedDocument(Sealing sealing, EntityName name, JsonNode stored) {
    this.sealing = sealing;
    this.name = name;
    this.stored = stored;
    stored.path("fields").properties().forEach(field -> read(field.getKey(), field.getValue()));
  }

  private void read(String field, JsonNode value) {
    Optional<JsonNode> plain = isSecret(field, value) ? decrypt(field, value) : Optional.of(value);
    if (plain.isPresent()) {
      readable.put(field, plain.get());
    } else {
      unreadable.put(
          field,
          SealedValue.parse(value)
              .map(form ->
                  sealing.keys().get(form.keyId()) == null
                      ? Unreadable.NO_KEY
                      : Unreadable.WRONG_KEY)
              .orElse(Unreadable.NOT_ENCRYPTED));
    }
  }

  private boolean isSecret(String field, JsonNode value) {
    return sealing.fields().contains(field) && !value.isNull();
  }

  /** Returns the state in plaintext, without the unreadable fields. */
  public JsonNode value() {
    return with(stored, "fields", Json.object().setAll(readable));
  }

  /** Returns the fields that cannot be shown. */
  public Map<String, Unreadable> unreadable() {
    return unreadable;
  }

  /** Returns the readable fields that are encrypted with another key than the current one. */
  public Map<String, JsonNode> underOtherKeys() {
    Map<String, JsonNode> fields = new TreeMap<>(readable);
    fields.keySet().removeIf(field -> !sealing.fields().contains(field) || !isUnderOtherKey(field));
    return fields;
  }

  private boolean isUnderOtherKey(String field) {
    return SealedValue.parse(stored.path("fields").path(field))
        .filter(form -> !form.keyId().equals(sealing.keys().current()))
        .isPresent();
  }

  /** Returns the sealed fields that hold plaintext. */
  public Map<String, JsonNode> notEncrypted() {
    Map<String, JsonNode> fields = new TreeMap<>();
    unreadable.forEach((field, why) -> {
      if (why == Unreadable.NOT_ENCRYPTED) {
        fields.put(field, stored.path("fields").path(field));
      }
    });
    return fields;
  }

  /**
   * Returns a command with ciphertext in the sealed fields.
   *
   * @throws IllegalArgumentException if it needs a key that the device lacks
   */
  public JsonNode seal(JsonNode command) {
    if (Decision.is(command)) {
      return with(command, "choose", seal(Decision.choose(command)));
    }
    if (command.path("edits").isArray()) {
      return with(command, "edits", sealEdits(command.get("edits")));
    }
    JsonNode given = command.path("fields");
    if (!given.isObject()) {
      return command;
    }
    if (command.path("command").asText().equals("replace")) {
      // A replacement made from a view would drop what the view could not show.
      unreadable.keySet().stream()
          .filter(field -> !given.has(field))
          .forEach(this::requireReadable);
    }
    ObjectNode fields = Json.object();
    given
        .properties()
        .forEach(field -> fields.set(field.getKey(), encrypt(field.getKey(), field.getValue())));
    return with(command, "fields", fields);
  }

  /** Applies the edits of each sealed field here, and assigns their result. */
  private JsonNode sealEdits(JsonNode edits) {
    ArrayNode sealed = Json.array();
    List<PathEdit> secret = new ArrayList<>();
    Set<String> touched = new TreeSet<>();
    for (JsonNode json : edits) {
      PathEdit edit = PathEdit.read(json);
      if (!sealing.fields().contains(edit.field())) {
        sealed.add(json);
        continue;
      }
      if (touched.add(edit.field()) && !edit.assignsField()) {
        requireReadable(edit.field());
      }
      secret.add(edit);
    }
    PathEdits.check(readable, secret);
    Map<String, JsonNode> after = PathEdits.apply(readable, secret);
    for (String field : touched) {
      JsonNode value = after.get(field);
      sealed.add(
          PathEdit.assign(List.of(field), value == null ? null : encrypt(field, value)).json());
    }
    return sealed;
  }

  private void requireReadable(String field) {
    if (unreadable.containsKey(field)) {
      throw new IllegalArgumentException(
          "this device cannot read field '"
              + field
              + "' ("
              + unreadable.get(field)
              + "); set or remove it explicitly, or do not modify it");
    }
  }

  private JsonNode encrypt(String field, JsonNode value) {
    // A command that is taken from the queue and written again is encrypted already.
    if (!isSecret(field, value) || decrypt(field, value).isPresent()) {
      return value;
    }
    String id = sealing.keys().current();
    if (id == null) {
      throw new IllegalArgumentException(
          "field '" + field + "' is sealed, and this device has no key to write it");
    }
    byte[] json = Json.show(value);
    Json.read(json); // No node can check that readers will be able to parse it.
    byte[] padded =
        Arrays.copyOf(json, json.length + Math.floorMod(-json.length, SealedValue.BLOCK));
    Arrays.fill(padded, json.length, padded.length, (byte) ' ');
    byte[] message =
        AesGcm.encrypt(Objects.requireNonNull(sealing.keys().get(id)), padded, context(id, field));
    return new SealedValue(id, Base64.getEncoder().withoutPadding().encodeToString(message)).json();
  }

  private Optional<JsonNode> decrypt(String field, JsonNode value) {
    SealedValue sealed = SealedValue.parse(value).orElse(null);
    SecretKey key = sealed == null ? null : sealing.keys().get(sealed.keyId());
    if (sealed == null || key == null) {
      return Optional.empty();
    }
    try {
      return AesGcm.decrypt(
              key, Base64.getDecoder().decode(sealed.message()), context(sealed.keyId(), field))
          .map(Json::read);
    } catch (BadInputException noJson) {
      return Optional.empty();
    }
  }

  private List<String> context(String keyId, String field) {
    return List.of("sealed:1", keyId, name.type(), name.id(), field);
  }

  private static JsonNode with(JsonNode object, String property, JsonNode value) {
    return Json.object().<ObjectNode>setAll((ObjectNode) object).set(property, value);
  }
}
