package dev.converge.node.cli.probe;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.cli.common.NodeClient;
import dev.converge.node.cli.common.NodeClient.Response;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A client that writes at each node in turn and measures when the other nodes show the write. It
 * always uses the same store key and the same counter, so that only their events accumulate, until
 * these are compacted.
 */
final class Probe implements AutoCloseable {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  private final NodeClient client;
  private final List<URI> nodes;
  private final Duration limit;
  private final ProbeMetrics metrics;
  private final List<Subject> subjects;
  private final Map<URI, Map<Subject, ProbedStream>> streams = new LinkedHashMap<>();
  private final Map<URI, Duration> coldStarts = new ConcurrentHashMap<>();

  /**
   * The target of a probe's write.
   *
   * @param write the body of a write
   * @param pointer the position of the counter's value in the response to a write
   */
  private record Subject(
      String what, String path, ObjectNode write, String pointer, ProbedStream.Watch watch) {}

  /**
   * The result of one write.
   *
   * @param response the response time; null if the write failed
   * @param seen the time until each node showed the write; absent if it did not within the limit
   * @param trouble why the write failed
   */
  record Result(
      URI from,
      String what,
      @org.jspecify.annotations.Nullable Duration response,
      Map<URI, Duration> seen,
      String trouble) {}

  /**
   * Subscribes to the key and the counter at all nodes.
   *
   * @param name the name of the key and the counter; concurrent probes need distinct names
   * @param limit the time within which each node must show a write
   */
  Probe(NodeClient client, List<URI> nodes, String name, Duration limit, ProbeMetrics metrics) {
    this.client = client;
    this.nodes = List.copyOf(nodes);
    this.limit = limit;
    this.metrics = metrics;
    this.subjects =
        List.of(
            new Subject(
                "key",
                "/v1/data/" + name,
                JSON.objectNode().put("type", "pncounter").put("op", "increment"),
                "/value",
                (node, listener) -> node.store().watch(name, key -> listener.accept(key.value()))),
            new Subject(
                "entity",
                "/v1/entities/counter/" + name,
                JSON.objectNode().put("command", "increment"),
                "/state/value",
                (node, listener) ->
                    node.entities("counter")
                        .watch(name, entity -> listener.accept(entity.state().path("value")))));
    for (URI node : nodes) {
      Map<Subject, ProbedStream> here = new LinkedHashMap<>();
      for (Subject subject : subjects) {
        here.put(
            subject,
            new ProbedStream(client.builder(node), subject.watch(), time -> connected(node, time)));
      }
      streams.put(node, here);
    }
  }

  private void connected(URI node, Duration time) {
    coldStarts.putIfAbsent(node, time);
    metrics.connected(node, time);
  }

  private static boolean reaches(JsonNode shown, JsonNode written) {
    return shown.isNumber() && shown.decimalValue().compareTo(written.decimalValue()) >= 0;
  }

  /**
   * Waits until all streams have started or the timeout expires, so that the time to connect is not
   * attributed to a write.
   *
   * @return the time from the connection to the first event, for each node that has sent one
   */
  Map<URI, Duration> connect(Duration atMost) throws InterruptedException {
    long end = System.nanoTime() + atMost.toNanos();
    for (Map<Subject, ProbedStream> here : streams.values()) {
      for (ProbedStream stream : here.values()) {
        stream.await(_ -> true, end);
      }
    }
    return Map.copyOf(coldStarts);
  }

  /** Writes once at each node, one after the other. */
  List<Result> round() throws InterruptedException {
    List<Result> results = new ArrayList<>();
    for (URI node : nodes) {
      for (Subject subject : subjects) {
        results.add(write(node, subject));
      }
    }
    return results;
  }

  private Result write(URI node, Subject subject) throws InterruptedException {
    long begin = System.nanoTime();
    Map<URI, Duration> seen = new LinkedHashMap<>();
    Response response;
    try {
      response = client.post(node, subject.path(), subject.write());
    } catch (IOException e) {
      metrics.failed(node, node, subject.what());
      return new Result(node, subject.what(), null, seen, String.valueOf(e.getMessage()));
    }
    if (!response.isSuccess()) {
      metrics.failed(node, node, subject.what());
      return new Result(node, subject.what(), null, seen, response.detail());
    }
    Duration responded = Duration.ofNanos(System.nanoTime() - begin);
    metrics.responded(node, subject.what(), responded);
    JsonNode written = response.body().at(subject.pointer());
    for (Map.Entry<URI, Map<Subject, ProbedStream>> follower : streams.entrySet()) {
      URI other = follower.getKey();
      if (!other.equals(node)) {
        ProbedStream stream = Objects.requireNonNull(follower.getValue().get(subject));
        long at = stream.await(shown -> reaches(shown, written), begin + limit.toNanos());
        if (at == 0) {
          metrics.failed(node, other, subject.what());
        } else {
          Duration time = Duration.ofNanos(at - begin);
          metrics.seen(node, other, subject.what(), time);
          seen.put(other, time);
        }
      }
    }
    return new Result(node, subject.what(), responded, seen, "");
  }

  @Override
  public void close() {
    streams.values().forEach(here -> here.values().forEach(ProbedStream::close));
  }
}
