package dev.converge.entity.internal.builtin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.json.Json;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The form of an encrypted field's value: the string {@code sealed:1:KEY:MESSAGE}.
 *
 * @param keyId the name of the key
 * @param message nonce, ciphertext and tag of AES-GCM, in Base64 without padding
 */
public record SealedValue(String keyId, String message) {
  /** The pattern of a key's name. */
  public static final String KEY_ID = "[A-Za-z0-9._-]{1,64}";

  /** The bytes that a plaintext is padded to a multiple of, so that short values look alike. */
  public static final int BLOCK = 32;

  private static final int NONCE_AND_TAG = 28;
  private static final String PREFIX = "sealed:1:";
  private static final Pattern FORM = Pattern.compile(PREFIX + "(" + KEY_ID + "):([A-Za-z0-9+/]+)");

  /** Reads a value; empty if it has another form. */
  public static Optional<SealedValue> parse(JsonNode value) {
    Matcher form = FORM.matcher(value.asText());
    return form.matches() && isPossibleLength(form.end(2) - form.start(2))
        ? Optional.of(new SealedValue(form.group(1), form.group(2)))
        : Optional.empty();
  }

  private static boolean isPossibleLength(int characters) {
    long padded = characters * 3L / 4 - NONCE_AND_TAG;
    return characters % 4 != 1 && padded > 0 && padded % BLOCK == 0;
  }

  /** Returns the value as a document holds it. */
  public JsonNode json() {
    return Json.text(PREFIX + keyId + ":" + message);
  }
}
