package dev.converge.examples.feedtomqtt;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.client.ConvergeClient;
import dev.converge.edge.internal.mqtt.Broker;
import dev.converge.examples.Await;
import dev.converge.node.cli.Main;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The demo: kills the copier while it is publishing, and compares the events that a subscriber
 * received with the feed.
 */
record KilledCopier(String broker, URI url, ConvergeClient node, PrintWriter out) {
  private static final Duration LIMIT = Duration.ofSeconds(90);
  private static final int EVENTS_A_RUN = 100;

  /** Returns whether the subscriber received every event exactly once and in order. */
  boolean run(int kills) throws IOException, InterruptedException {
    int total = EVENTS_A_RUN * (kills + 1);
    out.println("Sending " + total + " commands to the node.");
    for (int i = 0; i < total; i++) {
      node.counter("c" + (i % 7)).increment(1).toCompletableFuture().join();
    }
    JsonNode feed =
        Await.until(
            LIMIT,
            () -> node.feedPage("", "start", 5_000).toCompletableFuture().join().path("events"),
            events -> events.size() >= total);
    List<JsonNode> received = new ArrayList<>();
    try (FeedTopic subscriber = new FeedTopic(Broker.parse(broker), "subscriber")) {
      for (int run = 0; run <= kills; run++) {
        Process copier = startCopier(run == 0);
        try {
          while (received.size() < EVENTS_A_RUN * (run + 1)) {
            received.add(
                subscriber
                    .receive(LIMIT)
                    .orElseThrow(
                        () -> new IOException("timed out waiting for an event from the copier")));
          }
        } finally {
          copier.destroyForcibly().waitFor();
        }
        if (run < kills) {
          out.println(
              "The subscriber has received "
                  + received.size()
                  + " events. Killed the copier; restarting it.");
        }
      }
    }
    long same =
        IntStream.range(0, total)
            .filter(i ->
                received.get(i).path("number").asInt() == i + 1
                    && name(received.get(i)).equals(name(feed.path(i))))
            .count();
    out.println("Last event: " + received.get(total - 1));
    out.println(same + " of " + total + " events were delivered exactly once, in feed order.");
    return same == total;
  }

  private static String name(JsonNode event) {
    return event.path("id") + " " + event.path("dot");
  }

  private Process startCopier(boolean isFirst) throws IOException {
    ProcessBuilder copier =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            Main.class.getName(),
            "example",
            "feed-to-mqtt",
            "--broker=" + broker,
            "--url=" + url);
    if (isFirst) {
      copier.command().add("--from=start");
    }
    copier.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    return copier
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }
}
