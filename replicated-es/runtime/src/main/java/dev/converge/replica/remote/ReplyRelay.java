package dev.converge.replica.remote;

import com.fasterxml.jackson.databind.JavaType;
import dev.converge.entity.internal.TypeCodecs;
import dev.converge.entity.internal.types.ReplyRefs;
import dev.converge.entity.internal.types.ReplyRefs.Address;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.WriteOutcomeUnknownException;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.remote.CommandQueues.Queued;
import dev.converge.replica.threads.Failures;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.StatusReply;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs commands that have an {@code ActorRef} at another worker. The reference stays with the
 * sender. The host gives the handler a {@linkplain ReplyRefs stand-in}, and returns the messages to
 * it with the response. Senders therefore need neither remoting nor Pekko serializers. Thread-safe.
 */
public final class ReplyRelay<C> {
  private static final Logger LOG = Loggers.of(ReplyRelay.class);

  private static final Wire<Throwable> FAILURE =
      new Wire<>(WireFailures::write, WireFailures::read);

  /** The format of the response, which has one result for each command. */
  public static final Wire<List<Result>> RESULTS =
      Wire.of(
              Result.class,
              Wire.of(Reply.class).list().at("replies"),
              FAILURE.optional().at("failure"))
          .list();

  private final String type;
  private final TypeCodecs<C, ?> codecs;
  private final Consumer<String> onUnknownProperty;
  private final Map<JavaType, Wire<Object>> replies = new HashMap<>();

  /** The outcome of one command. */
  public record Result(List<Reply> replies, Optional<Throwable> failure) {}

  /** A message for the command's reference with the index {@code address}. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Reply(int address, byte[] message) {}

  /** Encoded commands for one entity, with the relay of its type. */
  public record Group<C>(ReplyRelay<C> relay, List<byte[]> commands) {}

  private record Sent<C>(Queued<C> queued, List<Address> addresses) {}

  /**
   * Derives the formats of a type's replies.
   *
   * @throws IllegalArgumentException if one cannot be derived
   */
  ReplyRelay(String type, TypeCodecs<C, ?> codecs, Consumer<String> onUnknownProperty) {
    this.type = type;
    this.codecs = codecs;
    this.onUnknownProperty = onUnknownProperty;
    codecs.replies().forEach(reply -> replies.put(reply, formatOf(reply)));
  }

  private Wire<Object> formatOf(JavaType reply) {
    if (reply.hasRawClass(Done.class)) {
      return Wire.constant(Done.getInstance());
    }
    if (reply.hasRawClass(StatusReply.class)) {
      return statusOf(formatOf(reply.containedTypeOrUnknown(0)));
    }
    String what = "The replies of entity type '" + type + "', which travel between workers,";
    if (reply.isJavaLangObject()) {
      throw new IllegalArgumentException(
          what + " have no class: declare the message type of each ActorRef in its commands");
    }
    var cbor = codecs.ofReply(reply, what);
    return Wire.BYTES.as(cbor::decode, cbor::encode);
  }

  private static Wire<Object> statusOf(Wire<Object> values) {
    return new Wire<>(
        (out, reply) -> {
          StatusReply<?> status = (StatusReply<?>) reply;
          if (status.isSuccess()) {
            values.write(out.writeByte(0), status.getValue());
          } else if (status.getError() instanceof StatusReply.ErrorMessage text) {
            out.writeByte(1).writeString(String.valueOf(text.getMessage()));
          } else {
            FAILURE.write(out.writeByte(2), status.getError());
          }
        },
        in ->
            switch (in.readByte()) {
              case 0 -> StatusReply.success(values.read(in));
              case 1 -> StatusReply.error(in.readString());
              default -> StatusReply.error(FAILURE.read(in));
            });
  }

  /** Returns the format of a request. */
  public Wire<Group<C>> groups() {
    return Wire.BYTES.list().as(encoded -> new Group<>(this, encoded), Group::commands);
  }

  /**
   * Sends commands to their host, and then delivers the replies and ends each command, in order.
   */
  public CompletionStage<Void> send(
      List<Queued<C>> group, Function<Group<C>, CompletionStage<List<Result>>> call) {
    List<Sent<C>> sent = new ArrayList<>();
    List<byte[]> encoded = new ArrayList<>();
    for (Queued<C> queued : group) {
      List<Address> addresses = new ArrayList<>(1);
      try {
        encoded.add(codecs.encodeExporting(queued.command(), addresses));
        sent.add(new Sent<>(queued, addresses));
      } catch (RuntimeException e) {
        queued.end(e);
      }
    }
    return call.apply(new Group<>(this, encoded))
        .exceptionallyCompose(
            error -> CompletableFuture.failedFuture(WriteNotRunException.received(error, null)))
        .thenAccept(results -> {
          for (int i = 0; i < sent.size(); i++) {
            sent.get(i).queued().end(deliver(results.get(i), sent.get(i).addresses()));
          }
        });
  }

  /** Returns the command's failure, or null. */
  @SuppressWarnings("unchecked") // the message was decoded as the reference's type
  private @Nullable Throwable deliver(Result result, List<Address> addresses) {
    try {
      for (Reply reply : result.replies()) {
        Address to = addresses.get(reply.address());
        ((ActorRef<Object>) to.ref()).tell(format(to.messages()).decode(reply.message()));
      }
      return result.failure().map(it -> WriteNotRunException.received(it, null)).orElse(null);
    } catch (RuntimeException e) {
      return replyLost(e);
    }
  }

  private Wire<Object> format(JavaType messages) {
    return Objects.requireNonNull(replies.get(messages));
  }

  private EntityUnavailableException replyLost(RuntimeException cause) {
    return new WriteOutcomeUnknownException(
        "a command of entity type '%s' has run, but its reply cannot be sent between workers: %s"
            .formatted(type, cause.getMessage()),
        null,
        cause);
  }

  /** Runs commands at their host, in order; {@code executor} encodes the replies. */
  public CompletionStage<List<Result>> run(
      EntityRef<C, ?, ?> ref, List<byte[]> group, Executor executor) {
    List<Recording> recordings = new ArrayList<>();
    CompletableFuture<?>[] ended = new CompletableFuture<?>[group.size()];
    for (byte[] encoded : group) {
      Recording recording = new Recording();
      ended[recordings.size()] =
          Failures.attempt(
                  () -> ref.run(codecs.decodeRecording(encoded, onUnknownProperty, recording)))
              .handle((_, error) -> recording.end(error))
              .toCompletableFuture();
      recordings.add(recording);
    }
    return CompletableFuture.allOf(ended)
        .thenApplyAsync(_ -> recordings.stream().map(Recording::result).toList(), executor);
  }

  private record Recorded(int address, JavaType messages, Object message) {}

  /** The replies to one command at its host. */
  private final class Recording implements ReplyRefs.Recorder {
    // Guarded by this:
    private final List<Recorded> recorded = new ArrayList<>(1);
    private @Nullable Throwable failure;
    private boolean hasEnded;

    @Override
    public synchronized void record(int address, JavaType messages, Object message) {
      if (hasEnded) {
        LOG.warn(
            "a reply of entity type '{}' is lost, because its command came from another worker and"
                + " has already completed or timed out; reply from the command's effect",
            type);
      } else {
        recorded.add(new Recorded(address, messages, message));
      }
    }

    synchronized boolean end(@Nullable Throwable error) {
      hasEnded = true;
      failure = error == null ? null : WriteNotRunException.sent(error);
      return true;
    }

    synchronized Result result() {
      try {
        return new Result(
            recorded.stream()
                .map(it -> new Reply(it.address(), format(it.messages()).encode(it.message())))
                .toList(),
            Optional.ofNullable(failure));
      } catch (RuntimeException e) {
        return new Result(List.of(), Optional.of(replyLost(e)));
      }
    }
  }
}
