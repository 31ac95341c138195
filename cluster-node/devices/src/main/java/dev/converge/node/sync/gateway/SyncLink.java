package dev.converge.node.sync.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.Limits;
import dev.converge.node.security.access.Principal;
import dev.converge.node.sync.session.OpenSession;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A device's WebSocket, event stream or MQTT link. It carries one session at a time, and lets the
 * gateway push messages. Thread-safe.
 */
public final class SyncLink {
  /** The empty message that {@link #signalProgress} pushes; compared by identity. */
  private static final List<Frame> PROGRESS = Collections.unmodifiableList(new ArrayList<>());

  /** The other gateway has bounded its response. */
  private static final Limits RELAYED =
      new Limits(Integer.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE);

  private final AtomicBoolean isProgressDue = new AtomicBoolean();

  /** Count the requests that end a {@link PushWindow}. */
  private final AtomicInteger hellos = new AtomicInteger();

  private final AtomicInteger polls = new AtomicInteger();
  private final Runnable wakeUp = this::wake;
  private final Gateway gateway;
  private final Principal who;
  private final String transport;
  private final @Nullable String onlyDevice;
  private volatile @Nullable OpenSession session;
  private volatile CompletableFuture<Void> woken = new CompletableFuture<>();
  private volatile boolean isClosed;

  /** The session of an event stream, if it is at another gateway. */
  private volatile @Nullable String elsewhere;

  SyncLink(Gateway gateway, Principal who, String transport, @Nullable String onlyDevice) {
    this.gateway = gateway;
    this.who = who;
    this.transport = transport;
    this.onlyDevice = onlyDevice;
  }

  /** Handles a message, which may be compressed. Does not fail. */
  public CompletionStage<byte[]> respond(byte[] message) {
    return gateway.respond(exchange(), message);
  }

  /**
   * Handles a message of a transport that keeps the order, and can thus take several responses.
   * Call {@link Responses#next} until it returns null.
   *
   * @param onLongPoll is called if the device allows the response to wait
   */
  public Responses request(byte[] message, Runnable onLongPoll) {
    return new Responses(message, onLongPoll);
  }

  /** Returns the response to a message that the transport cannot decode. */
  public Responses refusal(Frame.Problem problem) {
    return new Responses(problem);
  }

  /** The responses to one message. None fails. Used by one thread at a time. */
  public final class Responses {
    private final CompletionStage<byte[]> first;
    private @Nullable PushWindow window;
    private int hello;
    private int poll;

    private Responses(byte[] message, Runnable onLongPoll) {
      Exchange exchange = exchange();
      exchange.onLongPoll = onLongPoll;
      exchange.onMessage = this::received;
      exchange.onResponse = this::mark;
      this.first = gateway.respond(exchange, message);
    }

    private Responses(Frame.Problem problem) {
      this.first = completedFuture(FrameCodec.write(List.of(problem)));
    }

    private void received(List<Frame> message) {
      for (Frame frame : message) {
        hello = hellos.addAndGet(frame instanceof Frame.Hello ? 1 : 0);
        poll = polls.addAndGet(frame instanceof Frame.Got ? 1 : 0);
      }
      window = can(Capabilities.PUSH) ? PushWindow.of(message) : null;
    }

    private List<Frame> mark(List<Frame> response) {
      return window == null
          ? response
          : window.mark(response, hello == hellos.get() && poll == polls.get());
    }

    public CompletionStage<byte[]> first() {
      return first;
    }

    /**
     * Returns the response after one of this size; null if there is none. Call it once that one has
     * been written, so that a slow device holds only one.
     */
    public @Nullable CompletionStage<byte[]> next(int size) {
      Frame.Got implied = window == null ? null : window.after(size);
      OpenSession open = session;
      // After a hello the device ignores this poll, which must not use up the new filters' sums.
      return implied == null || open == null || isClosed || hello != hellos.get()
          ? null
          : gateway.push(open, implied, this::mark);
    }
  }

  /** Pushes an empty message, which tells the device that its response is still being worked on. */
  public void signalProgress() {
    isProgressDue.set(true);
    wake();
  }

  /** Returns whether a result of {@link #next} is to be sent. */
  public static boolean isMessage(List<Frame> frames) {
    return !frames.isEmpty() || frames == PROGRESS;
  }

  /** Handles a frame that a transport creates on behalf of the device. Does not fail. */
  public CompletionStage<List<Frame>> respond(Frame frame) {
    String remote = elsewhere;
    if (remote == null) {
      return gateway.respond(exchange(), List.of(frame));
    }
    return gateway
        .respond(Optional.of(remote), who, FrameCodec.write(List.of(frame)))
        .thenApply(response -> FrameCodec.read(response, RELAYED));
  }

  /** Makes {@link #respond(Frame)} use a session at another gateway. */
  void forwardTo(String id) {
    elsewhere = id;
  }

  private Exchange exchange() {
    OpenSession open = session;
    Exchange exchange =
        gateway.exchange(Optional.ofNullable(open).map(OpenSession::id), who, this::carry);
    exchange.onlyDevice = onlyDevice;
    return exchange;
  }

  void carry(OpenSession open) {
    OpenSession before = session;
    session = open;
    open.state().attach(wakeUp, transport);
    if (before != null && before != open) {
      release(before);
    }
    if (isClosed) {
      release(open);
    }
    wake();
  }

  /** Returns whether the device reads compressed messages. */
  public boolean takesGzip() {
    return can(Capabilities.GZIP);
  }

  /** Returns whether the device has announced one of the {@link Capabilities}. */
  public boolean can(String capability) {
    OpenSession open = session;
    return open != null && open.can(capability);
  }

  /**
   * Waits for the next message to push; empty when the link is to be closed. Called again only when
   * the device has taken the last one.
   */
  public CompletionStage<Optional<List<Frame>>> next() {
    CompletableFuture<Void> wait = new CompletableFuture<>();
    woken = wait;
    if (isClosed) {
      return completedFuture(Optional.empty());
    }
    OpenSession open = session;
    Frame.Problem end = open == null ? null : open.state().end();
    if (end != null) {
      isClosed = true;
      return completedFuture(Optional.of(List.of(end)));
    }
    if (isProgressDue.getAndSet(false)) {
      return completedFuture(Optional.of(PROGRESS));
    }
    CompletionStage<List<Frame>> changes =
        open == null ? completedFuture(List.of()) : gateway.roomAccess().takeChanges(open);
    // An empty message makes the caller ask again; a chain of stages would grow with the link's
    // age.
    return changes.thenCompose(lists ->
        lists.isEmpty()
            ? wait.thenApply(_ -> Optional.of(lists))
            : completedFuture(Optional.of(lists)));
  }

  private void wake() {
    woken.complete(null);
  }

  /** Takes the device out of its rooms. Its session can be resumed. */
  public void close() {
    isClosed = true;
    OpenSession open = session;
    if (open != null) {
      release(open);
    }
    wake();
  }

  private void release(OpenSession open) {
    if (open.state().detach(wakeUp)) {
      gateway.rooms().leaveAll(open);
    }
  }
}
