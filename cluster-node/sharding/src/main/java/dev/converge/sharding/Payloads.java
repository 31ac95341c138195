package dev.converge.sharding;

import dev.converge.replica.remote.Region;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.threads.ScalaStages;
import dev.converge.sharding.Message.Payload;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.SourceRef;
import org.apache.pekko.stream.StreamRefResolver;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.StreamRefs;

/** Passes bytes that do not fit a frame of Pekko remoting through a stream reference. */
final class Payloads {
  /** Half of a frame. */
  private static final int PIECE = 128 << 10;

  private Payloads() {}

  static Payload pack(byte[] bytes, ActorSystem system) {
    if (bytes.length <= PIECE) {
      return Payload.of(bytes);
    }
    SourceRef<byte[]> pieces =
        Source.range(0, (bytes.length - 1) / PIECE)
            .map(i -> Arrays.copyOfRange(bytes, i * PIECE, Math.min(bytes.length, (i + 1) * PIECE)))
            .runWith(StreamRefs.sourceRef(), system);
    String reference = StreamRefResolver.get(system).toSerializationFormat(pieces);
    return new Payload(new byte[0], reference, bytes.length);
  }

  /** Never throws, so that an invalid payload does not affect the others of its batch. */
  static CompletionStage<byte[]> unpack(Payload payload, ActorSystem system) {
    String reference = payload.stream();
    return reference == null
        ? CompletableFuture.completedFuture(payload.bytes())
        : Failures.attempt(() -> fetch(reference, payload.length(), system));
  }

  private static CompletionStage<byte[]> fetch(String reference, int length, ActorSystem system) {
    if (length < 0 || length > Region.MAX_BYTES) {
      throw new IllegalArgumentException("the message is too large");
    }
    SourceRef<byte[]> pieces = StreamRefResolver.get(system).resolveSourceRef(reference);
    byte[] bytes = new byte[length];
    return ScalaStages.plain(
            pieces.getSource().runFold(ByteBuffer.wrap(bytes), ByteBuffer::put, system))
        .thenApply(whole -> {
          if (whole.hasRemaining()) {
            throw new IllegalStateException("the message is incomplete");
          }
          return bytes;
        });
  }
}
