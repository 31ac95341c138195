package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.multinode.suite.JsonHttp;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Replaces the workers of a region of the latest release one by one while clients write. The
 * clients never retry, and leave a worker only when it is about to stop, as a load balancer does.
 */
@Tag("full")
@Timeout(value = 10, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RegionUpgradeTest {
  private static final List<String> NAMES = List.of("eu-1", "eu-2");
  private static final int WRITES_PER_STEP = Integer.getInteger("converge.writes", 100);

  /** The exit code after a graceful stop; a forced one has 1. */
  private static final int SIGTERM = 143;

  /** The acknowledged increments, by the counter's path. */
  private final Map<String, AtomicLong> acknowledged = new ConcurrentHashMap<>();

  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final Map<String, Load> loads = new HashMap<>();

  /** Increments an entity in each partition, and two keys of the store, through one worker. */
  private final class Load {
    private final List<CompletableFuture<Void>> clients = new ArrayList<>();
    private final List<AtomicLong> sent = new ArrayList<>();
    private volatile boolean isStopped;

    Load(JsonHttp http) {
      for (String key : Workers.KEYS) {
        start(http, Features.path("counter", key + "c"), Map.of("command", "increment"));
        String name = ApiTour.storeKeys(key).get(0);
        start(http, "/v1/data/" + name, Map.of("type", "gcounter", "op", "increment"));
      }
    }

    private void start(JsonHttp http, String path, Object body) {
      AtomicLong count = new AtomicLong();
      sent.add(count);
      Runnable client =
          () -> {
            while (!isStopped) {
              write(http, path, body);
              count.incrementAndGet();
            }
          };
      clients.add(CompletableFuture.runAsync(client, task -> new Thread(task).start()));
    }

    void awaitProgress() throws Exception {
      for (AtomicLong count : sent) {
        long target = count.get() + WRITES_PER_STEP;
        Members.await("each client writes", () -> count.get() >= target);
      }
    }

    void stop() {
      isStopped = true;
      clients.forEach(CompletableFuture::join);
    }
  }

  private void write(JsonHttp http, String path, Object body) {
    try {
      JsonHttp.Answer response = http.post(path, body);
      if (response.status() == 200) {
        acknowledged.computeIfAbsent(path, any -> new AtomicLong()).incrementAndGet();
      } else {
        failures.add(path + ": " + response.body());
      }
    } catch (UncheckedIOException e) {
      failures.add(path + ": " + e);
    }
  }

  @Test
  void noWriteFailsWhileTheWorkersAreReplaced(@TempDir Path folder) throws Exception {
    Map<String, Process> released = new HashMap<>();
    try (Workers workers = new Workers(Release.LATEST, folder)) {
      try {
        for (String name : NAMES) {
          released.put(name, workers.startReleased(name));
          workers.awaitReady(name);
        }
        awaitBalance(workers);
        // Any earlier, the clients would only take the CPU from the starting processes.
        NAMES.forEach(name -> loads.put(name, new Load(workers.http(name))));
        awaitProgress();
        for (String name : NAMES) {
          loads.remove(name).stop();
          released.get(name).destroy();
          assertThat(released.get(name).waitFor())
              .as("the exit code of " + name)
              .isEqualTo(SIGTERM);
          awaitProgress();
          workers.start(name, "");
          workers.awaitReady(name);
          loads.put(name, new Load(workers.http(name)));
          awaitBalance(workers);
          awaitProgress();
        }
      } finally {
        loads.values().forEach(Load::stop);
        released.values().forEach(process -> process.destroyForcibly().onExit().join());
      }

      // The values come first, so that a timeout on a slow machine cannot hide a lost write.
      assertThat(acknowledged).hasSize(4);
      for (String name : NAMES) {
        acknowledged.forEach((path, count) ->
            assertThat(workers.http(name).get(path).body().findValue("value").asLong())
                .as("%s at %s", path, name)
                .isBetween(count.get(), count.get() + unknownOutcomes(path)));
      }
      assertThat(failures).isEmpty();
      System.out.println("acknowledged writes: " + acknowledged);
    }
  }

  private long unknownOutcomes(String path) {
    return failures.stream()
        .filter(it -> it.startsWith(path + ": ") && !it.contains("/problems/unavailable"))
        .count();
  }

  /** Waits until each worker hosts a partition, so that calls cross in both directions. */
  private static void awaitBalance(Workers workers) throws Exception {
    Members.await(
        "each worker hosts a partition",
        () ->
            workers.http(NAMES.get(0)).get("/v1/region").body().findValuesAsText("host").stream()
                    .distinct()
                    .filter(NAMES::contains)
                    .count()
                == NAMES.size());
  }

  private void awaitProgress() throws Exception {
    for (Load load : loads.values()) {
      load.awaitProgress();
    }
  }
}
