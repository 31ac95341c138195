package dev.converge.multinode.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.engine.testkit.Linearizability;
import dev.converge.engine.testkit.Linearizability.Operation;
import dev.converge.engine.testkit.Linearizability.Step;
import dev.converge.multinode.MultiNode;
import dev.converge.multinode.suite.Accounts;
import dev.converge.multinode.suite.Accounts.State;
import dev.converge.multinode.suite.JsonHttp;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Clients of {@link Accounts} at all nodes, and the check of what they have seen. */
final class AccountLoad {
  static final Duration LIMIT = Duration.ofMinutes(4);
  private static final int ACCOUNTS = 3;

  private final MultiNode group;
  private final boolean isForwarded;
  private final List<Queue<Operation<Integer, String>>> histories = new ArrayList<>();
  private final List<CompletableFuture<Void>> clients = new ArrayList<>();

  /** When the last acknowledged command of each node was sent. */
  private final Map<String, Long> progress = new ConcurrentHashMap<>();

  /** The commands that were acknowledged by their only attempt, and those that were refused. */
  private final Set<String> direct = ConcurrentHashMap.newKeySet();

  private final Set<String> refused = ConcurrentHashMap.newKeySet();
  private volatile boolean isStopping;

  /**
   * Starts four clients for each node, so that commands often wait for each other.
   *
   * @param isForwarded whether a request may still be on its way to its host after a 503
   */
  AccountLoad(MultiNode group, long seed, boolean isForwarded) {
    this.group = group;
    this.isForwarded = isForwarded;
    IntStream.range(0, ACCOUNTS).forEach(it -> histories.add(new ConcurrentLinkedQueue<>()));
    for (int i = 0; i < 4 * group.names().size(); i++) {
      int client = i;
      clients.add(
          CompletableFuture.runAsync(
              () -> run(client, new Random(seed * 100 + client)),
              task -> {
                Thread thread = new Thread(task, "client-" + client);
                thread.setDaemon(true);
                thread.start();
              }));
    }
  }

  /** The model: an amount of 0 is a read. */
  private static Step<State, String> step(State state, int amount) {
    if (state.balance() + amount < 0) {
      return new Step<>(state, "refused in " + state, true);
    }
    State next = amount == 0 ? state : new State(state.balance() + amount, state.events() + 2);
    return new Step<>(next, next.toString(), amount == 0);
  }

  private void run(int client, Random random) {
    String home = group.names().get(client % group.names().size());
    for (int i = 0; !isStopping; i++) {
      int account = random.nextInt(ACCOUNTS);
      int amount = random.nextInt(4) == 0 ? 0 : random.nextInt(20) - 11;
      if (amount == 0) {
        read(home, account);
      } else {
        write(home, account, amount, client + "-" + i, random);
      }
      Nemesis.pause(random.nextInt(100));
    }
  }

  private JsonHttp http(String node) {
    return new JsonHttp("http://127.0.0.1:" + group.servicePort(node));
  }

  private static String path(int account) {
    return "/v1/entities/account/a" + account;
  }

  private static String stateIn(JsonNode body) {
    return new State(body.at("/state/balance").asInt(), body.at("/state/events").asInt())
        .toString();
  }

  private boolean read(String node, int account) {
    long called = System.nanoTime();
    try {
      var response = http(node).get(path(account) + "?read=linearizable&timeout=1s");
      return response.status() == 200
          && histories
              .get(account)
              .add(new Operation<>(0, stateIn(response.body()), called, System.nanoTime()));
    } catch (UncheckedIOException e) {
      return false;
    }
  }

  /** Retries with the same key at random nodes until the outcome is known. */
  private void write(String home, int account, int amount, String name, Random random) {
    Map<String, Object> body = Map.of("command", "add", "name", name, "amount", amount);
    long called = System.nanoTime();
    boolean mayStillRun = false;
    for (int attempt = 0; ; attempt++) {
      String node = attempt == 0 ? home : group.names().get(random.nextInt(group.names().size()));
      // At this level, a retry gets the state that its own events left.
      String query = attempt == 0 ? "?timeout=2s" : "?timeout=2s&write=final";
      long sent = System.nanoTime();
      try {
        var response = http(node).postOnce(path(account) + query, body, name);
        if (response.status() == 200) {
          histories
              .get(account)
              .add(new Operation<>(amount, stateIn(response.body()), called, System.nanoTime()));
          progress.merge(node, sent, Math::max);
          if (attempt == 0) {
            direct.add(name);
          }
          return;
        } else if (response.status() == 422) {
          String detail = response.body().path("detail").asText();
          String output = detail.substring(Math.max(0, detail.indexOf("refused in")));
          histories.get(account).add(new Operation<>(amount, output, called, System.nanoTime()));
          if (mayStillRun) {
            histories.get(account).add(new Operation<>(amount, null, called, 0));
          } else {
            refused.add(name);
          }
          return;
        }
        assertThat(response.status()).as("%s", response.body()).isIn(429, 503);
        mayStillRun |= isForwarded;
      } catch (UncheckedIOException e) {
        mayStillRun |= isForwarded || e.getCause() instanceof HttpTimeoutException; // a paused node
      }
      Nemesis.pause(100);
    }
  }

  /** Waits until each of these nodes has acknowledged a command that was sent from now on. */
  void awaitProgress(List<String> nodes) {
    long from = System.nanoTime();
    group.await(
        nodes + " acknowledge commands",
        LIMIT,
        () ->
            clients.stream().anyMatch(CompletableFuture::isDone)
                || nodes.stream().allMatch(node -> progress.getOrDefault(node, from) - from > 0));
    clients.forEach(client -> client.getNow(null));
  }

  /** Leaves an undecided deposit to a new account at an isolated node. */
  void writeTail(String node) {
    String path = "/v1/entities/account/tail-" + node;
    Map<String, Object> body = Map.of("command", "add", "name", "tail", "amount", 1);
    assertThat(http(node).post(path + "?timeout=5s", body).status()).isEqualTo(503);
    assertThat(http(node).get(path + "?read=local").body().at("/state/balance").asInt()).isOne();
  }

  /** Checks that this deposit has returned, and has no effect. */
  void checkTail(String node) {
    JsonNode history = http(node).get("/v1/entities/account/tail-" + node + "/history").body();
    assertThat(history.path("events"))
        .hasSize(2)
        .allMatch(it -> it.has("originalTime") && it.path("decision").asText().equals("discarded"));
  }

  /** Ends the load, and checks its history and the side effects. */
  void check() throws IOException {
    isStopping = true;
    clients.forEach(client -> client.orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS).join());
    for (int i = 0; i < ACCOUNTS; i++) {
      int account = i;
      group.names().forEach(node -> group.await("a last read", LIMIT, () -> read(node, account)));
      Linearizability.check(new State(0, 0), AccountLoad::step, histories.get(account));
    }
    List<String> effects = new ArrayList<>();
    for (String node : group.names()) {
      Path file = Accounts.effects(group.dataFolder(node), node);
      effects.addAll(Files.exists(file) ? Files.readAllLines(file) : List.of());
    }
    List<Operation<Integer, String>> all = histories.stream().flatMap(Queue::stream).toList();
    System.out.printf(
        "%s operations are linearizable: %s reads, %s refusals, %s unknown, %s side effects%n",
        all.size(),
        all.stream().filter(it -> it.input() == 0).count(),
        refused.size(),
        all.stream().filter(it -> it.output() == null).count(),
        effects.size());
    assertThat(effects)
        .doesNotHaveDuplicates()
        .containsAll(direct)
        .doesNotContainAnyElementsOf(refused);
  }
}
