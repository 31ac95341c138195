package dev.converge.node.config.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import javax.crypto.spec.SecretKeySpec;

/** Reads a webhook's secret file. No message quotes its contents. */
final class WebhookSecrets {
  private static final String PREFIX = "whsec_";
  private static final int MIN_BYTES = 24;
  private static final int MAX_FILE_BYTES = 4096;
  private static final String REMEDY = "create a secret with: openssl rand -base64 32";

  private WebhookSecrets() {}

  /**
   * Returns the secret of each line; at least one.
   *
   * @throws IOException with a message that can follow the name of the setting
   */
  static List<SecretKeySpec> read(Path file) throws IOException {
    if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
      throw new IOException("names " + file + ", which is not a readable file; " + REMEDY);
    }
    if (Files.size(file) > MAX_FILE_BYTES) {
      throw new IOException("names " + file + ", which is too large for a secret; " + REMEDY);
    }
    String text;
    try {
      text = Utf8Files.readSecret(file);
    } catch (IOException e) {
      throw new IOException("names a file that cannot be read: " + e.getMessage(), e);
    }
    List<SecretKeySpec> secrets = new ArrayList<>();
    for (String line : text.lines().map(String::strip).filter(it -> !it.isEmpty()).toList()) {
      byte[] secret = decoded(line.startsWith(PREFIX) ? line.substring(PREFIX.length()) : line);
      if (secret.length < MIN_BYTES) {
        throw new IOException(
            "names %s, in which each line must be a secret of at least %s bytes in Base64; %s"
                .formatted(file, MIN_BYTES, REMEDY));
      }
      secrets.add(new SecretKeySpec(secret, "HmacSHA256"));
    }
    if (secrets.isEmpty()) {
      throw new IOException("names " + file + ", which is empty; " + REMEDY);
    }
    return List.copyOf(secrets);
  }

  private static byte[] decoded(String base64) {
    try {
      return Base64.getDecoder().decode(base64);
    } catch (IllegalArgumentException e) {
      return new byte[0];
    }
  }
}
