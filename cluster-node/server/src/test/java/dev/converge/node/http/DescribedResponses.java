package dev.converge.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.http.message.Body;
import dev.converge.node.http.message.HttpRequest;
import dev.converge.node.http.message.HttpResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails a test class if a node of this JVM gave a response that {@code openapi.json} does not
 * describe. JUnit applies it to all classes of the module. Of streams, downloads and compressed
 * bodies, it checks the status and the media type.
 */
public final class DescribedResponses implements BeforeAllCallback, AfterAllCallback {
  /** The tag of classes that put handlers of their own at the paths of the API. */
  public static final String STUBS = "stub-routes";

  private static final ObjectMapper MAPPER = new ObjectMapper();

  /** One example for each route and status. */
  private static final Map<String, String> VIOLATIONS = new ConcurrentHashMap<>();

  private static final class Spec {
    static final JsonNode DOCUMENT = ApiSpec.document();
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    ResponseTap.listen(DescribedResponses::check);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    List<String> found = new ArrayList<>(VIOLATIONS.values());
    VIOLATIONS.clear();
    if (!context.getTags().contains(STUBS)) {
      assertThat(found).as("responses that violate openapi.json").isEmpty();
    }
  }

  private static void check(HttpRequest request, Router.Route route, HttpResponse response) {
    String wrong = violation(request, route, response);
    if (!wrong.isEmpty()) {
      String kind = route.method() + " " + route.pattern() + " " + response.status();
      VIOLATIONS.putIfAbsent(kind, kind + ": " + wrong.substring(0, Math.min(300, wrong.length())));
    }
  }

  static String violation(HttpRequest request, Router.Route route, HttpResponse response) {
    JsonNode responses =
        Spec.DOCUMENT
            .path("paths")
            .path(route.pattern())
            .path(route.method().toLowerCase(Locale.ROOT))
            .path("responses");
    if (responses.isMissingNode()) {
      return ""; // the console, the manual, OPTIONS, and the routes of tests and plugins
    }
    int status = response.status();
    if (status == 204 && request.target().path().equals("/v1/entities/counter/-")) {
      return ""; // the Java client's own request to merge tokens; see ClientContext
    }
    JsonNode described = responses.path(String.valueOf(status));
    if (described.isMissingNode() && status >= 400) {
      described = responses.path("default");
    }
    if (described.isMissingNode()) {
      return "the status is not listed";
    }
    Body body = response.body();
    if (body.length() == 0 || described.path("content").has("*/*")) {
      return "";
    }
    String mediaType = body.type().replaceFirst(";.*", "");
    JsonNode content = described.path("content").path(mediaType);
    if (content.isMissingNode()) {
      return "the media type " + mediaType + " is not listed";
    }
    // With numbers=text, the caller asks for strings in place of the numbers.
    if (!(body instanceof Body.Strict strict)
        || !mediaType.matches("application/(problem\\+)?json")
        || response.getHeader("Content-Encoding").isPresent()
        || request.target().query().contains("numbers=text")) {
      return "";
    }
    try {
      JsonNode json = MAPPER.readTree(strict.data());
      if (json.has("stateOmitted") && json instanceof ObjectNode entity) {
        entity.putNull("state"); // a node with access rules describes it as optional
      }
      return new Described(Spec.DOCUMENT).wrong(content.path("schema"), json, "");
    } catch (StreamConstraintsException e) {
      return ""; // deeper or longer than this parser reads
    } catch (IOException e) {
      return "the body is not JSON: " + e.getMessage();
    }
  }
}
