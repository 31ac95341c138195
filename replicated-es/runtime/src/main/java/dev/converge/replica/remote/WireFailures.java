package dev.converge.replica.remote;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.fold.FoldException;
import dev.converge.engine.fold.UserCodeException;
import dev.converge.entity.internal.RelayedFailures;
import dev.converge.entity.internal.types.WireException;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.IncompatibleDataException;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.pekko.RefusalCodes;
import dev.converge.pekko.WriteOutcomeUnknownException;
import dev.converge.pekko.feed.FeedGoneException;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.threads.Failures;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * The format of failures between workers. The exceptions that {@code EntityRef} and {@code
 * FinalFeed} document keep their classes, except {@code WriteLevelNotReachedException}, whose state
 * needs the entity's type. A subclass arrives as the documented class, and any other exception as a
 * {@link CallException}.
 */
public final class WireFailures {
  private static final int MAX_CAUSES = 3;

  /** The kinds of causes that state the outcome of a write. */
  private static final String NOT_RUN = "not-run";

  private static final String UNKNOWN = "unknown";

  /** The kind of a cause that holds the code of a refusal. 0.7.0 ignores it. */
  private static final String CODE = "refusal-code";

  private WireFailures() {}

  public static void write(BinaryWriter out, Throwable error) {
    write(out, Failures.cause(error), MAX_CAUSES);
  }

  private static void write(BinaryWriter out, Throwable error, int causes) {
    String kind = kind(error);
    String message = kind.isEmpty() ? error.toString() : String.valueOf(error.getMessage());
    // A message can quote malformed input, which writeString would reject.
    out.writeString(kind).writeBytes(message.getBytes(UTF_8));
    switch (error) {
      case WriteNotRunException _ -> {
        writeAsCause(out, NOT_RUN, "");
        return;
      }
      case WriteOutcomeUnknownException unknown when unknown.requestId().isPresent() -> {
        writeAsCause(out, UNKNOWN, unknown.requestId().get().value());
        return;
      }
      case CommandRefusedException refusal when !refusal.code().equals(RefusalCodes.REFUSED) -> {
        writeAsCause(out, CODE, refusal.code());
        return;
      }
      default -> {}
    }
    Throwable cause = causes == 0 ? null : error.getCause();
    out.writeBoolean(cause != null);
    if (cause != null) {
      write(out, cause, causes - 1);
    }
    switch (error) {
      case PartitionUnavailableException closed -> Wire.INT.write(out, closed.partition());
      case FoldException fold -> Wire.DOT.write(out, fold.dot());
      case EntityErasedException erased ->
          Wire.ERASURE.optional().write(out, erased.erasure()).writeString(erased.node());
      default -> {}
    }
  }

  private static void writeAsCause(BinaryWriter out, String kind, String value) {
    out.writeBoolean(true).writeString(kind).writeBytes(value.getBytes(UTF_8)).writeBoolean(false);
  }

  private static String kind(Throwable error) {
    return switch (error) {
      case PartitionUnavailableException _ -> "partition";
      case IncompatibleDataException _ -> "incompatible";
      case EntityUnavailableException _ -> "unavailable";
      case EntityErasedException _ -> "erased";
      case FoldException _ -> "fold";
      case UserCodeException _ -> "code";
      case FeedGoneException _ -> "gone";
      case JournalException _ -> "journal";
      case WireException _ -> "wire";
      case TimeoutException _ -> "timeout";
      case LagException _ -> "lag";
      default ->
          Stream.of(RelayedFailures.values())
              .filter(kind -> kind.includes(error))
              .map(Enum::name)
              .findFirst()
              .orElse("");
    };
  }

  public static RuntimeException read(BinaryReader in) {
    return read(in.readString(), in);
  }

  private static RuntimeException read(String kind, BinaryReader in) {
    String message = new String(in.readBytes(), UTF_8);
    String causeKind = in.readBoolean() ? in.readString() : null;
    Throwable cause = causeKind == null ? null : read(causeKind, in);
    if (NOT_RUN.equals(causeKind)) {
      return new WriteNotRunException(message);
    } else if (cause != null && UNKNOWN.equals(causeKind)) {
      return new WriteOutcomeUnknownException(
          message, new OriginId(String.valueOf(cause.getMessage())), null);
    } else if (cause != null
        && CODE.equals(causeKind)
        && kind.equals(RelayedFailures.REFUSED.name())) {
      return new CommandRefusedException(String.valueOf(cause.getMessage()), message);
    }
    return switch (kind) {
      case "partition" -> RelayedFailures.ofPartition(message, Wire.INT.read(in));
      case "incompatible" -> new IncompatibleDataException(message, cause);
      case "unavailable", "timeout" -> new EntityUnavailableException(message, cause);
      case "erased" ->
          EntityErasedException.relayed(message, Wire.ERASURE.readNullable(in), in.readString());
      case "fold" -> FoldException.relayed(message, Wire.DOT.read(in), cause);
      case "code" ->
          new UserCodeException(message, cause == null ? CallException.failed(message) : cause);
      case "lag" -> new LagException(message);
      case "gone" -> new FeedGoneException(message);
      case "journal" -> new JournalException(message, cause);
      case "wire" -> new WireException(message, cause);
      default ->
          Stream.of(RelayedFailures.values())
              .filter(known -> known.name().equals(kind))
              .map(known -> known.with(message))
              .findFirst()
              .orElseGet(() -> CallException.failed(message));
    };
  }
}
