package dev.converge.pekko;

import static dev.converge.pekko.remote.Wire.BOOLEAN;
import static dev.converge.pekko.remote.Wire.LONG;
import static dev.converge.pekko.remote.Wire.STRING;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.pekko.FinalHooks.Failure;
import dev.converge.pekko.region.Region.Delivery;
import dev.converge.pekko.remote.Wire;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** The hooks of a partition of a region, and the services with which its host responds. */
record RegionHooks(PartitionCalls calls, int number, List<String> selection)
    implements PartitionView.Hooks {
  private static final String NAMES = "hook-names/1";
  private static final String WAITING = "hook-waiting/1";
  private static final String FAILURES = "hook-failures/1";
  private static final String RETRY = "hook-retry/1";
  private static final String SKIP = "hook-skip/1";

  private static final Wire<List<String>> STRINGS = STRING.list();

  private static final Wire<List<Failure>> FAILING =
      new Wire<Failure>(
              (out, it) -> {
                Wire.DOT.writeNullable(out.writeString(it.entity().toString()), it.event());
                out.writeVarint(it.waiting()).writeZigZag(it.since().toEpochMilli());
                out.writeBytes(it.error().getBytes(UTF_8));
              },
              in ->
                  new Failure(
                      EntityKey.of(in.readString()),
                      Wire.DOT.readNullable(in),
                      in.readNatural(),
                      Instant.ofEpochMilli(in.readZigZag()),
                      new String(in.readBytes(), UTF_8)))
          .list();

  static void serve(PartitionCalls calls) {
    calls.serve(NAMES, (host, in) -> hooks(host, in).names().thenApply(STRINGS::writing));
    calls.serve(WAITING, (host, in) -> hooks(host, in).waiting().thenApply(LONG::writing));
    calls.serve(FAILURES, (host, in) -> hooks(host, in).failures().thenApply(FAILING::writing));
    calls.serve(
        RETRY, (host, in) -> hooks(host, in).retry(in.readString()).thenApply(BOOLEAN::writing));
    calls.serve(
        SKIP,
        (host, in) ->
            hooks(host, in).skip(in.readString(), in.readBoolean()).thenApply(LONG::writing));
  }

  private static PartitionView.Hooks hooks(PartitionEntities host, BinaryReader in) {
    return new LocalView(host).hooks(STRINGS.read(in));
  }

  @Override
  public CompletionStage<List<String>> names() {
    return calls.ask(number, NAMES, STRINGS.writing(selection), STRINGS);
  }

  @Override
  public CompletionStage<Long> waiting() {
    return calls.ask(number, WAITING, STRINGS.writing(selection), LONG);
  }

  @Override
  public CompletionStage<List<Failure>> failures() {
    return calls.ask(number, FAILURES, STRINGS.writing(selection), FAILING);
  }

  @Override
  public CompletionStage<Boolean> retry(String key) {
    return calls.ask(number, RETRY, out -> STRINGS.write(out, selection).writeString(key), BOOLEAN);
  }

  /** Runs at most once: a repetition would skip the entity's next event as well. */
  @Override
  public CompletionStage<Long> skip(String key, boolean all) {
    Consumer<BinaryWriter> request =
        out -> STRINGS.write(out, selection).writeString(key).writeBoolean(all);
    return calls.call(number, SKIP, Delivery.ONCE, null, request, LONG::read);
  }
}
