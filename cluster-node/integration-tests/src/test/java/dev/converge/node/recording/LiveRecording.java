package dev.converge.node.recording;

import static dev.converge.node.testing.Requests.HTTP;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.node.entity.HostedType;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.StringReader;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Collection;
import java.util.stream.Collectors;

/** A recording that a test reads from a node. It has begun when the constructor returns. */
public final class LiveRecording {
  private final BufferedReader lines;
  private final String first;

  /**
   * Records the devices whose names begin with {@code prefix}, until so many writes are decided.
   */
  public LiveRecording(String node, String prefix, int writes) throws Exception {
    URI url = URI.create(node + "/v1/recording?seconds=120&prefix=" + prefix + "&limit=" + writes);
    lines =
        new BufferedReader(
            new InputStreamReader(
                HTTP.send(HttpRequest.newBuilder(url).build(), BodyHandlers.ofInputStream()).body(),
                UTF_8));
    first = lines.readLine();
  }

  /** Waits for the end, and returns the whole recording. */
  public String text() throws IOException {
    try (lines) {
      return lines.lines().collect(Collectors.joining("\n", first + "\n", "\n"));
    }
  }

  /** Replays a recording, and returns the report. */
  public static String replay(String text, Collection<HostedType<?, ?, ?>> types)
      throws IOException {
    return String.join(
        "\n", TrafficReplay.of(new BufferedReader(new StringReader(text)), types).lines());
  }
}
