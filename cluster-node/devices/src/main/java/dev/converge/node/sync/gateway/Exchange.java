package dev.converge.node.sync.gateway;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.node.load.CallerQuota;
import dev.converge.node.security.access.Principal;
import dev.converge.node.sync.session.OpenSession;
import dev.converge.replica.memory.DecodedSize;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The state of one message while a gateway handles it. Used by one thread at a time. */
final class Exchange {
  final Principal who;
  final Consumer<OpenSession> onHello;
  final List<Frame> response = new ArrayList<>();

  /** Completes when the response has been handed to the transport. */
  final CompletableFuture<Void> responded = new CompletableFuture<>();

  @Nullable OpenSession session;

  /** The response to a frame that needs a session, while there is none. */
  Frame.Problem noSession = Sessions.UNKNOWN;

  /** The only name that a hello may have; null for any. */
  @Nullable String onlyDevice;

  Runnable onLongPoll = () -> {};

  /** Is given the frames of the message before they are handled. */
  Consumer<List<Frame>> onMessage = _ -> {};

  /** May change the response before it is encoded. */
  UnaryOperator<List<Frame>> onResponse = UnaryOperator.identity();

  /** The name in the session, or in a hello that was rejected; empty without either. */
  String device = "";

  /** The {@code DecodedSize} of the unpacked message. */
  int size;

  /** The number of the message's frames that request states. */
  long stateRequests;

  private final CallerQuota.Holding whileReading;
  private int measuredFrames;
  private long measuredBytes;
  private long decodedSize;

  /**
   * Begins an exchange.
   *
   * @param reading limits the messages that wait for states
   */
  Exchange(Principal who, Consumer<OpenSession> onHello, CallerQuota reading) {
    this.who = who;
    this.onHello = onHello;
    this.whileReading = reading.holding(who.name());
    responded.thenRun(whileReading::release);
  }

  /** Reserves memory for the message and its response so far; returns false if there is none. */
  boolean mayWaitForStates() {
    // Its filters take several times the heap of other JSON. With several requests it must be
    // refusable, because they wait one after the other, even after their connection has closed.
    boolean isSmall = size <= CallerQuota.SMALL_MESSAGE && stateRequests <= 1;
    long ofMessage = isSmall ? size : Math.max(CallerQuota.SMALL_MESSAGE + 1, 4L * size);
    return whileReading.growTo(ofMessage + decodedSize);
  }

  /** Returns the bytes of the response so far; each frame is measured once. */
  long responseBytes() {
    for (; measuredFrames < response.size(); measuredFrames++) {
      byte[] frame = FrameCodec.write(List.of(response.get(measuredFrames)));
      measuredBytes += frame.length;
      decodedSize += DecodedSize.ofJson(frame);
    }
    return measuredBytes;
  }

  /** A reset or a problem ends the exchange, unless that is about a frame of a newer version. */
  boolean isOver() {
    Frame last = response.isEmpty() ? null : response.getLast();
    return last instanceof Frame.Reset
        || (last instanceof Frame.Problem problem
            && !problem.code().equals(Frame.Problem.UNKNOWN_FRAME));
  }
}
