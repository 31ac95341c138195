package dev.converge.node.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import dev.converge.node.cluster.internal.HttpCalls;
import dev.converge.node.config.internal.WebhookSettings;
import dev.converge.node.entity.HostedType;
import dev.converge.node.json.Json;
import dev.converge.node.security.CaCertificates;
import dev.converge.node.types.GuardedType;
import dev.converge.replica.entity.ChangeReceiver;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** Posts each change to one URL, signed according to Standard Webhooks. Thread-safe. */
public final class Webhook implements ChangeReceiver {
  /** Standard Webhooks recommends 15 to 30 seconds, and the hook's default timeout is 30. */
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final WebhookSettings settings;
  private final Map<String, HostedType<?, ?, ?>> types = new TreeMap<>();
  private final HttpClient client;
  private final Pause pause = new Pause();

  /**
   * Creates a webhook.
   *
   * @param served the types that have a JSON form
   * @throws IllegalArgumentException if the settings name another type, or unusable certificates
   */
  public Webhook(WebhookSettings settings, List<HostedType<?, ?, ?>> served) {
    this.settings = settings;
    served.forEach(type -> types.put(type.type().name(), GuardedType.of(type)));
    String path = "converge.webhooks." + settings.name();
    for (String name : settings.types()) {
      if (!types.containsKey(name)) {
        throw new IllegalArgumentException(
            "%s.types names '%s', which this node does not serve; its types are %s"
                .formatted(path, name, types.keySet()));
      }
      if (type(name).type().reactions().contains(name())) {
        throw new IllegalArgumentException(
            "%s has the name of the reaction '%s' of entity type '%s'; rename the webhook"
                .formatted(path, name(), name));
      }
    }
    // With HTTP/2, the JDK would ask for an upgrade that some receivers mishandle.
    HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    try {
      if (settings.authorities().isPresent()) {
        builder.sslContext(CaCertificates.trusting(settings.authorities().get()));
      }
    } catch (IOException e) {
      throw new IllegalArgumentException(path + ".authorities: " + e.getMessage(), e);
    }
    this.client = builder.followRedirects(HttpClient.Redirect.NEVER).build();
  }

  private HostedType<?, ?, ?> type(String name) {
    return Objects.requireNonNull(types.get(name), name);
  }

  @Override
  public String name() {
    return "webhook-" + settings.name();
  }

  @Override
  public boolean awaitsFinality() {
    return settings.awaitsFinality();
  }

  @Override
  public boolean covers(String type) {
    return settings.types().contains(type);
  }

  @Override
  public void retried() {
    pause.end();
  }

  @Override
  public CompletionStage<?> receive(Change change) {
    String reason = pause.reason(Instant.now());
    if (reason != null) {
      return CompletableFuture.failedFuture(new IOException(settings + " " + reason));
    }
    byte[] body = Json.show(envelope(type(change.type()), change));
    // Not the node's clock, which a test may replace: receivers reject a time that is not current.
    String seconds = Long.toString(System.currentTimeMillis() / 1000);
    HttpRequest request =
        HttpRequest.newBuilder(settings.url())
            .header("Content-Type", CloudEvents.CONTENT_TYPE)
            .header("User-Agent", "Converge")
            .header("webhook-id", change.key())
            .header("webhook-timestamp", seconds)
            .header("webhook-signature", signatures(change.key() + "." + seconds + ".", body))
            .POST(BodyPublishers.ofByteArray(body))
            .build();
    CompletableFuture<HttpResponse<Void>> sent =
        HttpCalls.send(client, request, BodyHandlers.discarding());
    // The request's own timeout would end at the response's headers.
    return sent.thenApply(
            response -> {
              pause.after(
                  response.statusCode(),
                  response.headers().firstValue("Retry-After").orElse(""),
                  Instant.now());
              return response.statusCode();
            })
        .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .handle((status, error) -> {
          if (error == null && status / 100 == 2) {
            return status;
          }
          sent.cancel(true);
          throw new CompletionException(new IOException(settings + " " + why(status, error)));
        });
  }

  @SuppressWarnings("unchecked") // the change is of that type
  private static <E, S> JsonNode envelope(HostedType<?, E, S> type, Change change) {
    E event = (E) change.event();
    S state = (S) change.state();
    return event == null || state == null
        ? CloudEvents.of(change, NullNode.getInstance(), NullNode.getInstance())
        : CloudEvents.of(change, type.event(event), type.state(state));
  }

  private String signatures(String prefix, byte[] body) {
    StringJoiner all = new StringJoiner(" ");
    try {
      for (SecretKeySpec secret : settings.secrets()) {
        Mac mac = Mac.getInstance(secret.getAlgorithm());
        mac.init(secret);
        mac.update(prefix.getBytes(UTF_8));
        all.add("v1," + Base64.getEncoder().encodeToString(mac.doFinal(body)));
      }
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(settings + " cannot sign its request", e);
    }
    return all.toString();
  }

  /** Never quotes the response: the message is stored, and would outlive an erasure. */
  private static String why(@Nullable Integer status, @Nullable Throwable error) {
    if (status != null) {
      return "returned status "
          + status
          + (status / 100 == 3 ? "; redirects are not followed, so configure the final URL" : "");
    }
    Throwable cause = error instanceof CompletionException ? error.getCause() : error;
    return cause instanceof TimeoutException
        ? "did not respond within " + TIMEOUT.toSeconds() + " s"
        : "cannot be reached: " + cause;
  }
}
