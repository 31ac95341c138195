package dev.converge.node.http.edge;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.Compression;
import dev.converge.edge.protocol.internal.Deltas;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.FrameProblem;
import dev.converge.node.http.Call;
import dev.converge.node.http.CallerShare;
import dev.converge.node.http.Problem;
import dev.converge.node.http.RequestBody;
import dev.converge.node.http.Subprotocols;
import dev.converge.node.http.UnsentData;
import dev.converge.node.http.admission.Connections;
import dev.converge.node.http.listener.HttpListener;
import dev.converge.node.http.message.HttpHeader;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.message.WebSocket;
import dev.converge.node.http.message.WebSocket.Message;
import dev.converge.node.load.CallerQuota;
import dev.converge.node.metrics.SyncMetrics;
import dev.converge.node.sync.gateway.Gateway;
import dev.converge.node.sync.gateway.SyncLink;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.threads.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The sync protocol over a WebSocket. It stops reading from a device that does not read its
 * responses.
 */
final class SyncSocket {
  /** The messages of one device that are worked on at once. */
  private static final int AT_ONCE = 8;

  /** A whole fleet may send messages of up to this size at once. */
  private static final int ORDINARY_BYTES = 32 << 10;

  /** Enough for a full batch on a low-bandwidth link. */
  private static final Duration MESSAGE_TIME = Duration.ofMinutes(2);

  private static final Duration SIGNAL_EVERY = Duration.ofSeconds(4);

  /** Few enough that devices leave a gateway which is stuck. */
  private static final int MOST_SIGNALS = 10;

  /** The milliseconds for which a device is asked to wait after a message that found no memory. */
  private static final long NO_MEMORY_PAUSE = 1_000;

  private static final byte[] STOPS = FrameCodec.write(List.of(Gateway.STOPS));

  private static final byte[] NO_MEMORY =
      FrameCodec.write(
          List.of(
              Frame.Problem.passing(
                  Frame.Problem.OVERLOADED,
                  "in-flight messages have exhausted their share of converge.memory.budget",
                  NO_MEMORY_PAUSE)));

  private final Gateway gateway;
  private final Connections connections;
  private final SyncMetrics metrics;
  private final CallerQuota bytes;
  private final Executor workers;

  /** For what must happen even while entities occupy all of the {@link #workers}. */
  private final Scheduler aside;

  SyncSocket(
      Gateway gateway,
      Connections connections,
      CallerQuota bytes,
      SyncMetrics metrics,
      ActorSystem<?> system) {
    this.gateway = gateway;
    this.connections = connections;
    this.metrics = metrics;
    this.bytes = bytes;
    this.workers = system.executionContext();
    this.aside = Scheduler.on(HttpListener.materializer(system.classicSystem()).executionContext());
  }

  HttpResponse accept(Call call) {
    call.onlyQuery("session");
    if (Subprotocols.of(call.request()).noneMatch(Capabilities.SUBPROTOCOL::equals)) {
      throw Problem.badRequest(
          "the WebSocket handshake must request the subprotocol " + Capabilities.SUBPROTOCOL);
    }
    SyncLink link =
        gateway.link(Optional.ofNullable(call.query().get("session")), call.who(), "websocket");
    CallerShare share = call.share();
    return connections
        .deviceSocket(call, STOPS, socket -> new Device(socket, link, share).start())
        .addHeader(new HttpHeader(Subprotocols.HEADER, Capabilities.SUBPROTOCOL));
  }

  /** One message of a device, from its first byte until the gateway has it. */
  private final class Incoming {
    private final CallerQuota.Holding reservation;

    /** Completes once the device needs no signs of progress for it. */
    private final CompletableFuture<Boolean> settled = new CompletableFuture<>();

    /**
     * Of a message that is too large, just enough for the gateway to say so. Null without memory.
     */
    private @Nullable ByteString collected = ByteString.emptyByteString();

    Incoming(CallerShare share) {
      this.reservation = bytes.holding(share.caller());
    }

    void add(byte[] part) {
      if (collected != null && collected.size() <= gateway.limits().message()) {
        ByteString more = collected.concat(ByteString.fromArrayUnsafe(part));
        collected = reservation.growTo(more.size()) ? more : null;
      }
    }

    /** Returns the message; null if there is no memory for it, or for it when it is unpacked. */
    byte @Nullable [] content() {
      byte[] content = collected == null ? null : collected.toArrayUnsafe();
      collected = null;
      long size =
          content == null ? 0 : RequestBody.claimedSize(content, gateway.limits().message());
      return size <= ORDINARY_BYTES || reservation.growTo(size) ? content : null;
    }

    void abandon() {
      settled.complete(true);
      reservation.release();
    }
  }

  /** The socket of one device. */
  private final class Device implements WebSocket.Listener {
    private final WebSocket socket;
    private final SyncLink link;
    private final CallerShare share;
    private final UnsentData unsent;
    private final Deltas received = new Deltas();
    private final Deltas sent = new Deltas();

    /** The message that is arriving. Confined to the connection's thread. */
    private @Nullable Incoming incoming;

    /** The messages whose responses have not been sent. Guarded by this, like the next field. */
    private int unanswered;

    private @Nullable CompletableFuture<Boolean> room;

    Device(WebSocket socket, SyncLink link, CallerShare share) {
      this.socket = socket;
      this.link = link;
      this.share = share;
      this.unsent = share.unsent();
    }

    Device start() {
      socket.closed().thenRun(this::end);
      push();
      return this;
    }

    private void end() {
      if (incoming != null) {
        incoming.abandon();
      }
      unsent.close();
      aside.execute(link::close);
    }

    /** Sends what the gateway pushes, one message at a time, until the link is to be closed. */
    private void push() {
      link.next()
          .thenCompose(next -> next.map(this::pushed).orElseGet(() -> completedFuture(false)))
          .whenComplete((continues, error) -> {
            if (error != null) {
              fail(error);
            } else if (continues) {
              push();
            } else {
              socket.close(WebSocket.NORMAL, "");
            }
          });
    }

    private CompletionStage<Boolean> pushed(List<Frame> frames) {
      return SyncLink.isMessage(frames)
          ? share.compute(() -> encode(FrameCodec.write(frames))).thenCompose(socket::send)
          : CompletableFuture.supplyAsync(() -> true, aside);
    }

    private void fail(Throwable error) {
      socket.close(WebSocket.INTERNAL_ERROR, String.valueOf(Problem.of(error).getMessage()));
    }

    @Override
    public Duration messageTime() {
      return MESSAGE_TIME;
    }

    @Override
    public CompletionStage<?> received(WebSocket.Part part) {
      boolean isFirst = incoming == null;
      Incoming message = incoming == null ? new Incoming(share) : incoming;
      message.add(part.data());
      incoming = part.isLast() ? null : message;
      CompletionStage<?> next =
          part.isLast() ? submit(message, part.isText()) : completedFuture(true);
      if (isFirst) {
        // Afterwards, since most messages are long polls, which need no timer then.
        signalProgress(message.settled, MOST_SIGNALS);
      }
      return next;
    }

    /** Passes a message to the gateway; completes once the next one may follow. */
    private CompletionStage<?> submit(Incoming message, boolean isText) {
      byte[] content = message.content();
      if (content == null) {
        message.abandon();
        metrics.problem(Frame.Problem.OVERLOADED);
        // Otherwise the device could keep the node busy with receiving messages only to refuse
        // them.
        CompletableFuture<Boolean> pause = new CompletableFuture<>();
        aside.later(Duration.ofMillis(NO_MEMORY_PAUSE), () -> pause.complete(true));
        return socket.send(encode(NO_MEMORY)).thenCompose(_ -> pause);
      }
      metrics.bytes("up", "sent", content.length);
      // A larger message would hold up the other connections of this thread.
      boolean isSmall =
          RequestBody.claimedSize(content, Long.MAX_VALUE) <= CallerQuota.SMALL_MESSAGE;
      return (isSmall ? completedFuture(true) : CompletableFuture.supplyAsync(() -> true, workers))
          .thenCompose(
              _ -> share.decode(content, null, () -> respond(content, isText, message.settled)))
          .whenComplete((_, _) -> message.reservation.release())
          .thenCompose(responses -> answer(responses, message.settled));
    }

    private SyncLink.Responses respond(
        byte[] content, boolean isText, CompletableFuture<Boolean> settled) {
      boolean isDelta = !isText && !Compression.isPacked(content) && link.can(Capabilities.DELTA);
      try {
        return link.request(
            isDelta ? received.decode(content) : content, () -> settled.complete(true));
      } catch (FrameProblem e) {
        metrics.problem(e.problem().code());
        return link.refusal(e.problem());
      }
    }

    /** Sends a response when it is ready; completes once there is room for another. */
    private CompletionStage<Boolean> answer(
        SyncLink.Responses responses, CompletableFuture<Boolean> settled) {
      CompletableFuture<Boolean> next = new CompletableFuture<>();
      synchronized (this) {
        if (++unanswered < AT_ONCE) {
          next.complete(true);
        } else {
          room = next;
        }
      }
      send(responses.first(), responses, settled);
      return next;
    }

    private void send(
        CompletionStage<byte[]> response,
        SyncLink.Responses all,
        CompletableFuture<Boolean> settled) {
      response.whenComplete((answer, error) -> {
        settled.complete(true);
        if (error != null) {
          answered(error);
          return;
        }
        int size = answer.length;
        Failures.attempt(() -> socket.send(encode(answer)))
            .whenComplete((isSent, failure) -> {
              CompletionStage<byte[]> next = failure == null && isSent ? all.next(size) : null;
              if (next == null) {
                answered(failure);
              } else {
                send(next, all, settled);
              }
            });
      });
    }

    private void answered(@Nullable Throwable error) {
      CompletableFuture<Boolean> waiting;
      synchronized (this) {
        unanswered--;
        waiting = room;
        room = null;
      }
      if (error != null) {
        fail(error);
      }
      if (waiting != null) {
        waiting.complete(true);
      }
    }

    /**
     * Keeps a device from giving up while its message waits: reconnecting would add to the load.
     */
    private void signalProgress(CompletableFuture<Boolean> settled, int times) {
      if (times == 0 || settled.isDone()) {
        return;
      }
      settled
          .copy()
          .completeOnTimeout(false, SIGNAL_EVERY.toNanos(), TimeUnit.NANOSECONDS)
          .thenAccept(isSettled -> {
            if (!isSettled) {
              aside.execute(link::signalProgress);
              signalProgress(settled, times - 1);
            }
          });
    }

    /** Prepares a message, except for its delta encoding, which depends on the order of sending. */
    private Supplier<Message> encode(byte[] response) {
      if (response.length <= Deltas.LARGEST && link.can(Capabilities.DELTA)) {
        return () -> {
          byte[] delta = sent.encode(response);
          metrics.sent(response.length, delta.length);
          return unsent.message(false, delta);
        };
      }
      byte[] packed = link.takesGzip() ? Compression.pack(response) : response;
      try {
        Message message = unsent.message(!Compression.isPacked(packed), packed);
        metrics.sent(response.length, packed.length);
        return () -> message;
      } catch (Problem noRoom) {
        metrics.problem(Frame.Problem.OVERLOADED);
        return encode(NO_MEMORY);
      }
    }
  }
}
