package dev.converge.node.config.internal;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import javax.crypto.spec.SecretKeySpec;

/**
 * One webhook of {@code converge.webhooks}.
 *
 * @param secrets each signs every request, so that a receiver can change its secret at any time
 * @param authorities the CA certificates to trust instead of the JDK's
 */
public record WebhookSettings(
    String name,
    URI url,
    Set<String> types,
    List<SecretKeySpec> secrets,
    boolean awaitsFinality,
    Optional<Path> authorities) {
  private static final String SECRET_FILE = "secret-file";

  private enum When {
    FINAL,
    STORED
  }

  static List<WebhookSettings> read(Section section) {
    List<WebhookSettings> webhooks = new ArrayList<>();
    for (String name : section.names()) {
      if (!section.has(name)) {
        continue; // null removes a webhook of an included file
      }
      // The name is part of the message id, in which Standard Webhooks allows no period.
      if (!name.matches("[A-Za-z0-9_-]{1,56}")) {
        section.problem(name, "must have a name of 1 to 56 characters of [A-Za-z0-9_-]");
      }
      webhooks.add(read(name, section.section(name)));
    }
    return List.copyOf(webhooks);
  }

  private static WebhookSettings read(String name, Section section) {
    String url =
        section.text(
            "url",
            WebhookSettings::isUrl,
            "must be an http or https URL without a user name or password, whose host name has no underscore",
            "http://invalid");
    String rule = "must be a list of one or more entity types";
    List<String> types = section.texts("types", type -> type.matches("[A-Za-z0-9._-]{1,64}"), rule);
    if (types.isEmpty()) {
      section.problem("types", rule);
    }
    WebhookSettings webhook =
        new WebhookSettings(
            name,
            URI.create(url),
            new TreeSet<>(types),
            secrets(section),
            section.choice("when", When.values()) == When.FINAL,
            section.has("authorities")
                ? Optional.of(section.path("authorities", "must be the path of a PEM file"))
                : Optional.empty());
    section.finish();
    return webhook;
  }

  private static List<SecretKeySpec> secrets(Section section) {
    Path file = section.path(SECRET_FILE, "must be the path of a file with the signing secret");
    try {
      return section.has(SECRET_FILE) ? WebhookSecrets.read(file) : List.of();
    } catch (IOException e) {
      section.problem(SECRET_FILE, String.valueOf(e.getMessage()));
      return List.of();
    }
  }

  private static boolean isUrl(String text) {
    try {
      URI url = new URI(text);
      return Set.of("http", "https").contains(("" + url.getScheme()).toLowerCase(Locale.ROOT))
          && url.getHost() != null
          && url.getPort() <= 65_535
          && url.getRawUserInfo() == null;
    } catch (URISyntaxException e) {
      return false;
    }
  }

  /** Omits the path and the query, which often contain a token. */
  @Override
  public String toString() {
    return "webhook '%s' at %s://%s".formatted(name, url.getScheme(), url.getRawAuthority());
  }
}
