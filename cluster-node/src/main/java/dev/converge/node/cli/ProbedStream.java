package dev.converge.node.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.converge.pekko.threads.Daemon;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One node's event stream for one probed subject, reopened whenever it ends. Thread-safe. */
final class ProbedStream implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration PAUSE = Duration.ofMillis(200);

  /** Nodes give a sign of life every ten seconds. */
  private static final Duration SILENCE = Duration.ofSeconds(25);

  private final NodeClient client;
  private final URI node;
  private final String path;
  private final Consumer<Duration> connected;
  private final Thread thread;
  private volatile boolean isOver;
  private volatile @Nullable InputStream open;
  private volatile long heard = System.nanoTime();

  /** Guarded by this. */
  private @Nullable JsonNode last;

  private long lastAt;

  /**
   * Begins to follow.
   *
   * @param connected is told how long each connection took to its first event
   */
  ProbedStream(NodeClient client, URI node, String path, Consumer<Duration> connected) {
    this.client = client;
    this.node = node;
    this.path = path;
    this.connected = connected;
    this.thread = Daemon.thread("probe of " + node, this::follow);
    thread.start();
  }

  private void follow() {
    while (!isOver) {
      long begin = System.nanoTime();
      boolean isFirst = true;
      try (InputStream answer = client.download(node, path)) {
        open = answer;
        BufferedReader lines = new BufferedReader(new InputStreamReader(answer, UTF_8));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
          heard = System.nanoTime();
          if (line.startsWith("data: ")) {
            told(JSON.readTree(line.substring(6)));
            if (isFirst) {
              connected.accept(Duration.ofNanos(heard - begin));
              isFirst = false;
            }
          }
        }
      } catch (IOException e) {
        // It is tried again; a round that waits for this node says so.
      }
      try {
        TimeUnit.NANOSECONDS.sleep(PAUSE.toNanos());
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  private synchronized void told(JsonNode document) {
    if (document.has("key") || document.has("state")) {
      last = document;
      lastAt = System.nanoTime();
      notifyAll();
    }
  }

  /**
   * Waits for a document.
   *
   * @param end by {@link System#nanoTime}
   * @return when it came, by the same clock; 0 if it was not until {@code end}
   */
  synchronized long await(Predicate<JsonNode> wanted, long end) throws InterruptedException {
    if (System.nanoTime() - heard > SILENCE.toNanos()) {
      cut();
    }
    while (last == null || !wanted.test(last)) {
      long left = end - System.nanoTime();
      if (left <= 0) {
        return 0;
      }
      TimeUnit.NANOSECONDS.timedWait(this, left);
    }
    return lastAt;
  }

  @Override
  public void close() {
    isOver = true;
    thread.interrupt();
    cut();
  }

  /** Ends the present connection. */
  private void cut() {
    InputStream answer = open;
    if (answer != null) {
      try {
        answer.close();
      } catch (IOException e) {
        // It is given up in any case.
      }
    }
  }
}
