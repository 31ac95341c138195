package dev.converge.node.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.node.DecimalNode;
import dev.converge.entity.internal.json.Numbers;
import dev.converge.node.http.message.Body;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.message.MediaTypes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Implements {@code ?numbers=text}, which renders all numbers in user data as strings, for clients
 * with 53-bit numbers such as JavaScript. The API's own counts remain numbers.
 */
public final class NumbersAsText {
  public static final String PARAMETER = "numbers";

  /** The response fields that hold user data. */
  private static final Set<String> VALUES =
      Set.of("value", "shadowed", "state", "event", "replacement");

  /** A response can exceed the limits of requests, because it wraps their data. */
  private static final JsonFactory OWN_OUTPUT =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(Integer.MAX_VALUE)
                  .maxNumberLength(Integer.MAX_VALUE)
                  .maxNameLength(Integer.MAX_VALUE)
                  .build())
          .build();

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
  static CompletionStage<HttpResponse> serve(Call call, Router.Handler route) {
    boolean isWanted = isWanted(call);
    CompletionStage<HttpResponse> response = route.handle(call.knowing(PARAMETER));
    return isWanted ? response.thenApply(NumbersAsText::converted) : response;
  }

  /** Converts a strict JSON response; chunked ones are already converted. */
  private static HttpResponse converted(HttpResponse response) {
    if (response.body() instanceof Body.Strict body && body.type().equals(MediaTypes.JSON)) {
      return response.withBody(MediaTypes.JSON, converted(body.data()));
    }
    return response;
  }

  /** Converts an API document without building its tree, which can be forty times as large. */
  public static byte[] converted(byte[] json) {
    ByteArrayOutputStream out = new ByteArrayOutputStream(json.length + json.length / 4);
    int copied = 0;
    // The depth of the object whose current field holds user data; 0 outside such a field.
    int userDepth = 0;
    try (JsonParser parser = OWN_OUTPUT.createParser(json)) {
      for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
        int depth = parser.getParsingContext().getNestingDepth();
        if (depth < userDepth) {
          userDepth = 0;
        }
        if (token == JsonToken.FIELD_NAME && (userDepth == 0 || userDepth == depth)) {
          userDepth = VALUES.contains(parser.currentName()) ? depth : 0;
        } else if (token.isNumeric() && userDepth > 0) {
          int start = (int) parser.currentTokenLocation().getByteOffset();
          out.write(json, copied, start - copied);
          copied = start + parser.getTextLength();
          out.writeBytes(('"' + text(parser) + '"').getBytes(UTF_8));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot parse a response to convert its numbers", e);
    }
    out.write(json, copied, json.length - copied);
    return out.toByteArray();
  }

  private static String text(JsonParser number) throws IOException {
    return number.hasToken(JsonToken.VALUE_NUMBER_INT)
        ? number.getText()
        : Numbers.asTexts(DecimalNode.valueOf(number.getDecimalValue())).asText();
  }
}
