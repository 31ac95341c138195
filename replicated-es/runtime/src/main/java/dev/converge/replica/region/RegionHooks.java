package dev.converge.replica.region;

import static dev.converge.replica.region.PartitionCalls.service;
import static dev.converge.replica.remote.Region.Delivery.ONCE;
import static dev.converge.replica.remote.Region.Delivery.REPEATABLE;
import static dev.converge.replica.remote.Wire.BOOLEAN;
import static dev.converge.replica.remote.Wire.BYTES;
import static dev.converge.replica.remote.Wire.DOT;
import static dev.converge.replica.remote.Wire.LONG;
import static dev.converge.replica.remote.Wire.NATURAL;
import static dev.converge.replica.remote.Wire.STRING;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.pekko.EntityKey;
import dev.converge.pekko.FinalHooks.Failure;
import dev.converge.replica.hosting.LocalView;
import dev.converge.replica.hosting.PartitionEntities;
import dev.converge.replica.hosting.PartitionView;
import dev.converge.replica.remote.Service;
import dev.converge.replica.remote.Wire;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The hooks of a partition of a region, and the services with which its host responds. */
record RegionHooks(PartitionCalls calls, int number, List<String> selection)
    implements PartitionView.Hooks {
  private record Retry(List<String> selection, String key) {}

  private record Skip(List<String> selection, String key, boolean all) {}

  private static final Wire<List<String>> STRINGS = STRING.list();

  /** The components of the record define this format. An error can quote malformed input. */
  private static final Wire<Failure> FAILURE =
      Wire.of(
          Failure.class,
          STRING.<EntityKey>as(EntityKey::of, EntityKey::toString).at("entity"),
          DOT.nullableAt("event"),
          NATURAL.at("waiting"),
          LONG.<Instant>as(Instant::ofEpochMilli, Instant::toEpochMilli).at("since"),
          BYTES.<String>as(it -> new String(it, UTF_8), it -> it.getBytes(UTF_8)).at("error"));

  private static final Service<List<String>, List<String>> NAMES =
      service("hook-names/1", REPEATABLE, STRINGS, STRINGS);
  private static final Service<List<String>, Long> WAITING =
      service("hook-waiting/1", REPEATABLE, STRINGS, LONG);
  private static final Service<List<String>, List<Failure>> FAILURES =
      service("hook-failures/1", REPEATABLE, STRINGS, FAILURE.list());
  private static final Service<Retry, Boolean> RETRY =
      service("hook-retry/1", REPEATABLE, Wire.of(Retry.class), BOOLEAN);

  /** Runs at most once: a duplicate would skip the entity's next event as well. */
  private static final Service<Skip, Long> SKIP =
      service("hook-skip/1", ONCE, Wire.of(Skip.class), LONG);

  static void serve(PartitionCalls calls) {
    calls.serve(NAMES, (host, selection) -> hooks(host, selection).names());
    calls.serve(WAITING, (host, selection) -> hooks(host, selection).waiting());
    calls.serve(FAILURES, (host, selection) -> hooks(host, selection).failures());
    calls.serve(RETRY, (host, it) -> hooks(host, it.selection()).retry(it.key()));
    calls.serve(SKIP, (host, it) -> hooks(host, it.selection()).skip(it.key(), it.all()));
  }

  private static PartitionView.Hooks hooks(PartitionEntities host, List<String> selection) {
    return new LocalView(host).hooks(selection);
  }

  @Override
  public CompletionStage<List<String>> names() {
    return calls.call(number, NAMES, selection);
  }

  @Override
  public CompletionStage<Long> waiting() {
    return calls.call(number, WAITING, selection);
  }

  @Override
  public CompletionStage<List<Failure>> failures() {
    return calls.call(number, FAILURES, selection);
  }

  @Override
  public CompletionStage<Boolean> retry(String key) {
    return calls.call(number, RETRY, new Retry(selection, key));
  }

  @Override
  public CompletionStage<Long> skip(String key, boolean all) {
    return calls.call(number, SKIP, new Skip(selection, key, all));
  }
}
