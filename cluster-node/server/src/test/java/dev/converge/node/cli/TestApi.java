package dev.converge.node.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.json.Json;
import dev.converge.node.testing.Requests;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;

/** The HTTP API of a node or a worker. */
record TestApi(URI base) {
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
    return reply(Requests.text(base, "GET", path, "", headers));
  }

  /** Posts JSON that is written with single quotes. */
  Reply post(String path, String body, String... headers) throws IOException, InterruptedException {
    return reply(Requests.text(base, "POST", path, body, headers));
  }

  Reply increment(String counter, String key) throws IOException, InterruptedException {
    return post(
        "/v1/entities/counter/" + counter, "{'command':'increment'}", "Idempotency-Key", key);
  }

  int value(String counter) throws IOException, InterruptedException {
    return get("/v1/entities/counter/" + counter).json().at("/state/value").asInt();
  }

  private static Reply reply(HttpResponse<String> response) {
    return new Reply(
        response.statusCode(),
        response.body(),
        response.headers().firstValue("Converge-Context").orElse(""));
  }
}
