package dev.converge.node.http.edge;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.node.http.Access;
import dev.converge.node.http.Call;
import dev.converge.node.http.Problem;
import dev.converge.node.http.Router;
import dev.converge.node.http.auth.StreamWatch;
import dev.converge.node.http.message.Body;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.message.MediaTypes;
import dev.converge.node.recording.Recorder;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.Daemon;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.StreamConverters;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;

/** {@code GET /v1/recording}: the sync traffic of this node from now on; see {@link Recorder}. */
final class RecordingRoutes {
  private static final Logger LOG = Loggers.of(RecordingRoutes.class);
  private static final int MOST_SECONDS = 3_600;
  private static final int MOST_WRITES = 100_000;
  private static final int AT_ONCE = 4;
  private static final Duration WRITE_TIMEOUT = Duration.ofMinutes(1);

  private final Recorder recorder;
  private final StreamWatch watch;
  private final AtomicInteger inProgress = new AtomicInteger();

  RecordingRoutes(Recorder recorder, StreamWatch watch) {
    this.recorder = recorder;
    this.watch = watch;
  }

  void addTo(Router router) {
    router.add("GET", "/v1/recording", Access.OPERATE, this::get);
  }

  private CompletionStage<HttpResponse> get(Call call) {
    call.onlyQuery("seconds", "prefix", "limit");
    if (call.query("seconds", "").isEmpty()) {
      throw Problem.badParameter(
          "seconds", "query parameter 'seconds' is required, for example ?seconds=60");
    }
    Duration time = Duration.ofSeconds(call.number("seconds", 1, 1, MOST_SECONDS));
    int writes = call.number("limit", MOST_WRITES, 1, MOST_WRITES);
    String prefix = call.query("prefix", "");
    if (inProgress.get() >= AT_ONCE) {
      throw Problem.tooMany(AT_ONCE + " recordings of this node are already in progress");
    }
    Source<ByteString, ?> lines =
        StreamConverters.asOutputStream(WRITE_TIMEOUT)
            .mapMaterializedValue(out -> {
              inProgress.incrementAndGet();
              Daemon.thread("recording", () -> write(prefix, time, writes, out)).start();
              return out;
            })
            .via(watch.whileAllowed(Flow.<ByteString>create(), call.request(), call.who()));
    return completedFuture(HttpResponse.create().withBody(Body.chunked(MediaTypes.NDJSON, lines)));
  }

  private void write(String prefix, Duration time, int writes, OutputStream out) {
    try (OutputStream buffered = new BufferedOutputStream(out)) {
      recorder.record(prefix, time, writes, buffered);
    } catch (IOException e) {
      LOG.debug("the client stopped reading the recording", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      inProgress.decrementAndGet();
    }
  }
}
