package dev.converge.examples.shoppingcart;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.client.ConvergeClient;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Accesses the set of a node in another process, through the HTTP API. Thread-safe. */
final class HttpSet implements SharedSet {
  private final ConvergeClient node;
  private final String key;
  private final String name;

  HttpSet(ConvergeClient node, String key) {
    this.node = node;
    this.key = key;
    this.name = node.cluster().toCompletableFuture().join().path("self").asText();
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public void add(String element) {
    node.store().add(key, element).toCompletableFuture().join();
  }

  @Override
  public void remove(String element) {
    node.store().remove(key, element).toCompletableFuture().join();
  }

  @Override
  public List<String> elements() {
    List<String> elements = new ArrayList<>();
    node.store()
        .get(key)
        .toCompletableFuture()
        .join()
        .ifPresent(set -> set.value().forEach(element -> elements.add(element.asText())));
    return elements;
  }

  @Override
  public void forget() {
    node.store().delete(key).toCompletableFuture().join();
  }

  @Override
  public void cutFrom(List<String> others) {
    ObjectNode body = JsonNodeFactory.instance.objectNode();
    ArrayNode from = body.putArray("from");
    others.forEach(from::add);
    fault("POST", "/v1/faults/partition", body);
  }

  @Override
  public void heal() {
    fault("DELETE", "/v1/faults", null);
  }

  /** Fault injection is for tests and demos, so the client has no typed method for it. */
  private void fault(String method, String path, @Nullable JsonNode body) {
    node.send(method, path, body, BodyHandlers.ofString())
        .thenAccept(response -> {
          if (response.statusCode() / 100 != 2) {
            throw new IllegalStateException(
                "%s %s: %s %s"
                    .formatted(method, response.uri(), response.statusCode(), response.body()));
          }
        })
        .toCompletableFuture()
        .join();
  }
}
