package dev.converge.multinode.suite;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Callers on three nodes that compete for claims, and the check that their calls are linearizable:
 * the final history of each claim must have every call once, explain its result, and agree with the
 * order in which calls ended and began.
 */
final class ClaimRace implements AutoCloseable {
  static final int CALLERS = 30;
  private static final int TAKES_PER_CLAIM = 5;

  private final TestCluster cluster;
  private final String prefix;
  private final String level;
  private final ExecutorService callers = Executors.newFixedThreadPool(CALLERS);
  private final List<CompletableFuture<?>> started = new ArrayList<>();
  private final Map<Integer, Queue<Call>> calls = new ConcurrentHashMap<>();
  private final AtomicInteger timeouts = new AtomicInteger();

  /**
   * A call with all its retries.
   *
   * @param owner differs for each take, so that it identifies the call's event
   * @param result the owner in the response, or empty
   */
  private record Call(String command, String owner, long start, long end, String result) {}

  ClaimRace(TestCluster cluster, String prefix, String level) {
    this.cluster = cluster;
    this.prefix = prefix;
    this.level = level;
  }

  /** Starts the calls for further claims. Every second winner releases its claim. */
  void compete(int claims) {
    for (int i = 0; i < claims * TAKES_PER_CLAIM; i++) {
      int number = started.size();
      int claim = number / TAKES_PER_CLAIM;
      String owner = "owner-" + number;
      started.add(
          CompletableFuture.runAsync(
              () -> {
                if (call(claim, "take", owner, number).equals(owner) && number % 2 == 0) {
                  call(claim, "release", owner, number + 1);
                  call(claim, "take", owner + "-again", number + 2);
                }
              },
              callers));
    }
  }

  /** Repeats a command with one key, at one node after the other, until it has a result. */
  private String call(int claim, String command, String owner, int firstNode) {
    String path = path(claim) + "?timeout=1s&write=" + level;
    long start = System.nanoTime();
    for (int node = firstNode; !callers.isShutdown(); node++) {
      try {
        JsonHttp.Answer answer =
            cluster
                .node(1 + node % 3)
                .http()
                .postOnce(path, Map.of("command", command, "owner", owner), command + owner);
        if (answer.status() != 503 && answer.status() != 429) {
          String result = answer.expectSuccess().body().at("/state/owner").asText();
          calls
              .computeIfAbsent(claim, first -> new ConcurrentLinkedQueue<>())
              .add(new Call(command, owner, start, System.nanoTime(), result));
          return result;
        }
        timeouts.addAndGet(answer.body().path("stands").asBoolean() ? 1 : 0);
      } catch (UncheckedIOException nodeIsDown) {
        // The next node gets the retry.
      }
      LockSupport.parkNanos(100_000_000);
    }
    return "";
  }

  private String path(int claim) {
    return "/v1/entities/claim/" + prefix + claim;
  }

  /** Returns the number of attempts that were committed but did not reach their level. */
  int timeouts() {
    return timeouts.get();
  }

  int ended() {
    return calls.values().stream().mapToInt(Queue::size).sum();
  }

  boolean isDone() {
    return started.stream().allMatch(CompletableFuture::isDone);
  }

  /** Returns what contradicts linearizability, once all calls have ended. */
  List<String> violations(Nodes nodes) {
    started.forEach(CompletableFuture::join);
    List<String> found = new ArrayList<>();
    JsonHttp http = cluster.node(1).http();
    // Everything that was written before a final write is final too.
    nodes.await(
        "all claims are final",
        () -> {
          for (int node : List.of(3, 2, 1)) {
            cluster
                .node(node)
                .http()
                .post(
                    "/v1/entities/counter/" + prefix + "?write=final",
                    Map.of("command", "increment"))
                .expectSuccess();
          }
          return true;
        });
    calls.forEach((claim, made) -> {
      JsonNode history = http.get(path(claim) + "/history?limit=1000").expectSuccess().body();
      check(made, history).forEach(violation -> found.add(prefix + claim + ": " + violation));
    });
    return found;
  }

  private static List<String> check(Queue<Call> made, JsonNode history) {
    List<String> found = new ArrayList<>();
    List<Call> unordered = new ArrayList<>(made);
    String owner = "";
    for (JsonNode event : history.path("events")) {
      if (event.has("duplicateOf")) {
        continue;
      }
      Call call =
          unordered.stream()
              .filter(it -> it.command().equals(event.at("/event/event").asText()))
              .filter(it -> it.owner().equals(event.at("/event/owner").asText()))
              .findFirst()
              .orElseThrow(
                  () -> new AssertionError("no call explains " + event + " in " + history));
      unordered.remove(call);
      if (call.command().equals("take") && owner.isEmpty()) {
        owner = call.owner();
      } else if (call.command().equals("release") && owner.equals(call.owner())) {
        owner = "";
      }
      if (!call.result().equals(owner)) {
        found.add(call + " left the owner '" + owner + "'");
      }
      unordered.stream()
          .filter(later -> later.end() - call.start() < 0)
          .forEach(later -> found.add(later + " ended before, but is ordered after, " + call));
    }
    unordered.forEach(call -> found.add(call + " is not in the history"));
    return found;
  }

  @Override
  public void close() {
    callers.shutdownNow();
  }
}
