package dev.converge.node.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.json.Json;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;

/** The HTTP API of a node or a worker. */
record TestApi(URI base) {
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  record Reply(int status, String text, String token) {
    Reply expect(int expected) {
      assertThat(status).as("%s", text).isEqualTo(expected);
      return this;
    }

    JsonNode json() {
      return Json.read(expect(200).text.getBytes(UTF_8));
    }
  }

  Reply get(String path, String... headers) throws IOException, InterruptedException {
    return send(HttpRequest.newBuilder(base.resolve(path)), headers);
  }

  /** Posts JSON that is written with single quotes. */
  Reply post(String path, String body, String... headers) throws IOException, InterruptedException {
    return send(
        HttpRequest.newBuilder(base.resolve(path))
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString(body.replace('\'', '"'))),
        headers);
  }

  Reply increment(String counter, String key) throws IOException, InterruptedException {
    return post(
        "/v1/entities/counter/" + counter, "{'command':'increment'}", "Idempotency-Key", key);
  }

  int value(String counter) throws IOException, InterruptedException {
    return get("/v1/entities/counter/" + counter).json().at("/state/value").asInt();
  }

  private static Reply send(HttpRequest.Builder request, String[] headers)
      throws IOException, InterruptedException {
    if (headers.length > 0) {
      request.headers(headers);
    }
    HttpResponse<String> response = HTTP.send(request.build(), BodyHandlers.ofString());
    return new Reply(
        response.statusCode(),
        response.body(),
        response.headers().firstValue("Converge-Context").orElse(""));
  }
}
