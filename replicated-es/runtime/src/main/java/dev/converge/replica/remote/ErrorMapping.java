package dev.converge.replica.remote;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The exceptions that the callers of a group of services get. The groups differ because each
 * reports to another public API, and because released workers have fixed their bytes.
 *
 * @param outcome begins each response: the handler's exception, or empty if the result follows
 */
public record ErrorMapping(Wire<Optional<Throwable>> outcome, Lost lost) {
  /** Responses have only the result, and failures arrive as the region reports them. */
  public static final ErrorMapping NONE =
      new ErrorMapping(Wire.constant(Optional.empty()), Lost.UNCHANGED);

  /** The translation of a failure of the call itself, such as a timeout or a lost host. */
  @FunctionalInterface
  public interface Lost {
    Lost UNCHANGED = (_, _, cause) -> cause;

    Throwable map(Service<?, ?> service, int partition, Throwable cause);
  }

  /** Returns the mapping whose responses begin with true, or with false and an exception. */
  public static ErrorMapping flagged(
      BiConsumer<BinaryWriter, Throwable> writer,
      Function<BinaryReader, Throwable> reader,
      Lost lost) {
    return new ErrorMapping(
        new Wire<>(
            (out, failure) -> {
              out.writeBoolean(failure.isEmpty());
              failure.ifPresent(it -> writer.accept(out, it));
            },
            in -> in.readBoolean() ? Optional.empty() : Optional.of(reader.apply(in))),
        lost);
  }
}
