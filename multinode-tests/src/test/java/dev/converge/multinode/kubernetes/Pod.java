package dev.converge.multinode.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.converge.multinode.suite.JsonHttp.Answer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A node's process at one address. */
record Pod(
    String name,
    String address,
    Process process,
    Path output,
    String url,
    HttpClient client,
    String token) {
  private static final ObjectMapper MAPPER = new ObjectMapper();

  Answer get(String path) throws IOException, InterruptedException {
    return send(request(path));
  }

  Answer increment(String counter, String query) throws IOException, InterruptedException {
    return post("/v1/entities/counter/" + counter + query, "{\"command\": \"increment\"}");
  }

  Answer post(String path, String json) throws IOException, InterruptedException {
    return send(
        request(path)
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString(json)));
  }

  boolean isReady() throws InterruptedException {
    try {
      return send(request("/health/ready").timeout(Duration.ofSeconds(2))).status() == 200;
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns the details of the alarms of one kind. */
  List<String> alarms(String kind) throws IOException, InterruptedException {
    JsonNode alarms = get("/v1/status").expectSuccess().body().path("alarms");
    return alarms
        .valueStream()
        .filter(it -> it.path("kind").asText().equals(kind))
        .map(it -> it.path("detail").asText())
        .toList();
  }

  String log() throws IOException {
    return Files.readString(output);
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create(url + path))
        .header("Authorization", "Bearer " + token)
        .timeout(Duration.ofSeconds(20));
  }

  private Answer send(HttpRequest.Builder request) throws IOException, InterruptedException {
    HttpResponse<String> response = client.send(request.build(), BodyHandlers.ofString());
    return new Answer(response.statusCode(), MAPPER.readTree(response.body()));
  }

  @Override
  public String toString() {
    return name + " at " + address;
  }
}
