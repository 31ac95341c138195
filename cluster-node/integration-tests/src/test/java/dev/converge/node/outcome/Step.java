package dev.converge.node.outcome;

import static dev.converge.node.outcome.Callers.Is.DONE;
import static dev.converge.node.outcome.Callers.Is.NOT_DONE;
import static dev.converge.node.outcome.Callers.Is.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.ConvergeNode;
import dev.converge.node.outcome.Callers.Caller;
import dev.converge.node.outcome.Callers.Is;
import dev.converge.node.outcome.Callers.Payment;
import dev.converge.node.outcome.Callers.Report;
import dev.converge.node.testing.Waits;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.WriteLevel;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A step of a write's path that fails.
 *
 * @param usual what most callers must learn; a slow machine can make any outcome unknown
 */
record Step(String name, Set<Is> usual, String level, Fault fault) {
  /** A fault at the node that runs the writes. */
  interface Fault {
    /** Begins the fault for writes to these entities or keys, and returns what ends it. */
    AutoCloseable inject(List<String> ids) throws Exception;
  }

  EntityType<Till.Pay, Till.Paid, Long> type() {
    return name.startsWith("linearizable") ? Till.LINEARIZABLE : Till.PLAIN;
  }

  @Override
  public String toString() {
    return name;
  }

  /** Writes during a fault, heals it, and repeats the unknown writes until they are decided. */
  Map<String, Is> play(Map<String, Caller> first, Map<String, Caller> retry) throws Exception {
    if (this.name.equals("response")) {
      // Without a response, the node cannot give a key.
      first.keySet().removeIf(name -> name.startsWith("http") && name.endsWith("keyless"));
    }
    Function<String, Payment> payment = name -> new Payment(type(), this + "-" + name, level);
    Map<String, CompletableFuture<Report>> running = new LinkedHashMap<>();
    AutoCloseable injected =
        fault.inject(first.keySet().stream().map(name -> this + "-" + name).toList());
    try (injected) {
      first.forEach((name, caller) ->
          running.put(
              name,
              CompletableFuture.supplyAsync(
                  () -> caller.write(payment.apply(name), null),
                  task -> new Thread(task).start())));
      CompletableFuture.allOf(running.values().toArray(CompletableFuture[]::new))
          .get(Waits.LIMIT.toSeconds(), TimeUnit.SECONDS);
    }
    List<Report> reports = running.values().stream().map(CompletableFuture::join).toList();
    assertThat(reports)
        .filteredOn(it -> usual.contains(it.is()))
        .as("of %s", reports)
        .hasSizeGreaterThan(reports.size() / 2);
    Map<String, Is> outcomes = new LinkedHashMap<>();
    running.forEach((name, attempt) -> {
      Report report = attempt.join();
      if (report.is() == UNKNOWN) {
        assertThat(report.key()).as("the key of %s in %s", name, report).isNotEmpty();
        // The second retry finds the effect of the first, or of the original.
        for (int i = 0; i < 2; i++) {
          Waits.await("the retry of " + name + " is done")
              .untilAsserted(() ->
                  assertThat(retry.get(name).write(payment.apply(name), report.key()))
                      .extracting(Report::is)
                      .isEqualTo(DONE));
        }
      }
      outcomes.put(name, report.is() == NOT_DONE ? NOT_DONE : DONE);
    });
    return outcomes;
  }

  /**
   * Checks each caller's entities with a final write, which follows whatever the node still does.
   */
  void assertEffects(ConvergeNode node, Map<String, Is> outcomes) {
    RunOptions options = RunOptions.DEFAULT.withLimit(Waits.LIMIT).withLevel(WriteLevel.finality());
    outcomes.forEach((caller, is) -> {
      String id = this + "-" + caller;
      for (String part : caller.endsWith("batch") ? List.of(id, id + Callers.OTHER) : List.of(id)) {
        var after = node.entities().get(type(), part).run(new Till.Pay(0), options);
        assertThat(after.toCompletableFuture().join().state())
            .as("%s, which is %s", part, is)
            .isEqualTo(is == DONE ? 2 : 0);
      }
    });
  }

  static Fault throwsIn(String failing) {
    return ids -> {
      Till.onStep =
          step -> {
            if (step.equals(failing)) {
              throw new IllegalStateException("injected into " + step);
            }
          };
      return () -> Till.onStep = step -> {};
    };
  }

  /**
   * The first commands block the entities' threads, so that the others time out in their queues.
   */
  static AutoCloseable slowHandler(List<String> ids) {
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    Till.onStep =
        step -> {
          if (step.equals("command")) {
            released.join();
          }
        };
    return () -> released.complete(true);
  }
}
