package dev.converge.node.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.json.Json;
import dev.converge.node.json.Numbers;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * {@code ?numbers=text}: all numbers in what users have written come as texts, for readers that
 * have 53 bits for a number, as JavaScript does. What the API itself counts stays a number.
 */
public final class NumbersAsText {
  public static final String PARAMETER = "numbers";

  /** The response fields that hold user data. */
  private static final Set<String> VALUES =
      Set.of("value", "shadowed", "state", "event", "replacement");

  private NumbersAsText() {}

  /** Returns whether the client wants numbers as text; checked before the request is executed. */
  public static boolean isWanted(Call call) {
    String wanted = call.query().get(PARAMETER);
    if (wanted != null && !wanted.equals("text")) {
      throw Problem.badParameter(
          PARAMETER, "query parameter 'numbers' must be text or omitted, not '" + wanted + "'");
    }
    return wanted != null;
  }

  /** Runs a route and converts its response if the client asks for that. */
  static CompletionStage<HttpResponse> answer(Call call, Router.Handler route) {
    boolean isWanted = isWanted(call);
    CompletionStage<HttpResponse> answer = route.handle(call.knowing(PARAMETER));
    return isWanted ? answer.thenApply(NumbersAsText::converted) : answer;
  }

  /** Converts a strict JSON response; chunked ones are already converted. */
  private static HttpResponse converted(HttpResponse answer) {
    if (answer.entity() instanceof HttpEntity.Strict body
        && body.getContentType().equals(ContentTypes.APPLICATION_JSON)) {
      JsonNode shown = converted(Json.read(body.getData().toArray()));
      return answer.withEntity(ContentTypes.APPLICATION_JSON, Json.show(shown));
    }
    return answer;
  }

  /** Converts an API message. */
  public static String converted(String json) {
    return new String(Json.show(converted(Json.read(json.getBytes(UTF_8)))), UTF_8);
  }

  /** Converts an API document in place. */
  public static JsonNode converted(JsonNode node) {
    if (node instanceof ObjectNode object) {
      for (Map.Entry<String, JsonNode> field : object.properties()) {
        field.setValue(
            VALUES.contains(field.getKey())
                ? Numbers.asTexts(field.getValue())
                : converted(field.getValue()));
      }
    } else if (node instanceof ArrayNode array) {
      array.forEach(NumbersAsText::converted);
    }
    return node;
  }
}
