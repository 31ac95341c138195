package dev.converge.replica.region;

import static dev.converge.replica.remote.TypeWire.generic;
import static dev.converge.replica.remote.Wire.STRING;

import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.batch.Batch;
import dev.converge.pekko.batch.BatchRefusedException;
import dev.converge.replica.entity.LocalBatch;
import dev.converge.replica.hosting.PartitionEntities;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.remote.Service;
import dev.converge.replica.remote.Wire;
import dev.converge.replica.remote.WireFailures;
import dev.converge.replica.remote.WriteNotRunException;
import dev.converge.replica.threads.Failures;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Takes an application's batch to the worker that hosts its partition. */
final class BatchService {
  /** A command or a response, in the format of its entity type. */
  private record Typed<T>(String type, String id, T value) {}

  private record Request(List<Typed<Object>> commands, RunOptions options) {}

  private record Refusal(int part, RuntimeException cause) {}

  private record Response(
      List<Typed<EntityAnswer<?>>> answers, @Nullable String late, @Nullable Refusal refusal) {}

  private final PartitionCalls calls;
  private final Service<Request, Response> service;

  /** Declares the service, and registers its handler. */
  BatchService(PartitionCalls calls) {
    this.calls = calls;
    Wire<RuntimeException> failures = new Wire<>(WireFailures::write, WireFailures::read);
    this.service =
        PartitionCalls.service(
            "entity-batch/1",
            Delivery.ONCE,
            Wire.of(Request.class, typed(type -> calls.wire(type).commands()).at("commands")),
            Wire.of(
                Response.class,
                typed(type -> calls.wire(type).answers()).at("answers"),
                STRING.nullableAt("late"),
                Wire.of(Refusal.class, failures.at("cause")).nullableAt("refusal")));
    calls.serve(service, this::serve);
  }

  private <T> Wire<List<Typed<T>>> typed(Function<String, Wire<?>> values) {
    return STRING
        .<Typed<T>>selecting(
            Typed::type,
            calls.<Object, Object, Object, Typed<T>>perType(wire -> {
              String name = wire.type().name();
              return generic(
                  Typed.class, Wire.constant(name).at("type"), values.apply(name).at("value"));
            }))
        .list();
  }

  /** Calls the host. */
  CompletionStage<LocalBatch.Outcome> call(
      int partition, List<Batch.Part<?, ?>> parts, RunOptions options) {
    List<Typed<Object>> commands =
        parts.stream()
            .map(it -> new Typed<Object>(it.type().name(), it.id(), it.command()))
            .toList();
    return calls
        .write(partition, service, options, new Request(commands, options))
        .thenApply(response -> {
          Refusal refusal = response.refusal();
          if (refusal != null) {
            Batch.Part<?, ?> part = parts.get(refusal.part());
            throw new BatchRefusedException(
                refusal.part(), Keys.shown(part.type().key(part.id())), refusal.cause());
          }
          return new LocalBatch.Outcome(
              response.answers().stream().<EntityAnswer<?>>map(Typed::value).toList(),
              response.late());
        });
  }

  private CompletionStage<Response> serve(PartitionEntities host, Request request) {
    Batch batch = new Batch();
    List<Typed<Object>> commands = request.commands();
    commands.forEach(it -> batch.add(calls.wire(it.type()).type(), it.id(), it.value()));
    return host.run(batch.parts(), request.options())
        .handle((outcome, error) -> {
          if (error == null) {
            return new Response(answers(commands, outcome), outcome.late(), null);
          }
          // An unavailable partition must reach the region, which then finds its next host.
          if (Failures.cause(error) instanceof BatchRefusedException refused
              && !(refused.getCause() instanceof EntityUnavailableException)) {
            return new Response(List.of(), null, new Refusal(refused.part(), refused.getCause()));
          }
          throw new CompletionException(WriteNotRunException.sent(Entities.unwrapped(error)));
        });
  }

  private static List<Typed<EntityAnswer<?>>> answers(
      List<Typed<Object>> commands, LocalBatch.Outcome outcome) {
    return IntStream.range(0, commands.size())
        .mapToObj(i ->
            new Typed<EntityAnswer<?>>(
                commands.get(i).type(), commands.get(i).id(), outcome.answers().get(i)))
        .toList();
  }
}
