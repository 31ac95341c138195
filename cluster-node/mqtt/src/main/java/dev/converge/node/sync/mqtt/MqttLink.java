package dev.converge.node.sync.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.edge.internal.mqtt.Packet;
import dev.converge.edge.internal.mqtt.Reassembly;
import dev.converge.edge.internal.mqtt.Topics;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Compression;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.FrameProblem;
import dev.converge.node.http.Problem;
import dev.converge.node.http.ProblemType;
import dev.converge.node.load.CallerQuota;
import dev.converge.node.security.access.Principal;
import dev.converge.node.sync.gateway.SyncLink;
import dev.converge.replica.threads.Failures;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One device's link over the broker. Its token is checked for each message in either direction, so
 * a device whose token has expired also stops receiving. Thread-safe.
 */
final class MqttLink {
  /** The messages that are worked on at once, as on a WebSocket. */
  private static final int AT_ONCE = 8;

  /**
   * A single device cannot be slowed down through the broker, so its further messages wait here.
   */
  private static final int MOST_WAITING = 1_000;

  private static final long RETRY_MILLIS = 1_000;

  private static final long SILENCE = Duration.ofMinutes(5).toNanos();

  private final LinkContext context;
  private final Predicate<Packet> broker;
  private final String device;
  private final String id;
  private final String token;
  private final Runnable onClose;
  private final Reassembly incoming;
  private final CompletableFuture<Admitted> admitted = new CompletableFuture<>();
  private final AtomicBoolean isClosed = new AtomicBoolean();
  private final Deque<byte[]> waiting = new ArrayDeque<>();
  private final CallerQuota.Holding memory;
  private long waitingBytes;
  private volatile int incomingBytes;
  private int running;
  private volatile long lastHeard;

  private record Admitted(Principal who, SyncLink link) {}

  MqttLink(
      LinkContext context,
      Predicate<Packet> broker,
      String device,
      Packet first,
      Runnable onClose) {
    this.context = context;
    this.lastHeard = context.scheduler().nanoTime();
    this.broker = broker;
    this.device = device;
    this.id = first.link();
    this.token = first.token();
    this.onClose = onClose;
    this.incoming = new Reassembly(context.gateway().limits().message());
    this.memory = context.gateway().reservation();
  }

  void start() {
    authenticated(who -> {
      SyncLink link = context.gateway().linkOf(device, who, "mqtt");
      admitted.complete(new Admitted(who, link));
      push(link);
    });
  }

  private void authenticated(Consumer<Principal> then) {
    context
        .tokens()
        .admit(token)
        .whenComplete((who, error) -> {
          if (error != null) {
            refuse(notAdmitted(Failures.cause(error)));
          } else if (!isClosed.get()) {
            then.accept(who);
          }
        });
  }

  /** Tells a wrong token from one that cannot be checked now, as when its partition is closed. */
  private static Frame.Problem notAdmitted(Throwable cause) {
    String why = String.valueOf(cause.getMessage());
    return cause instanceof Problem problem && problem.is(ProblemType.UNAVAILABLE)
        ? Frame.Problem.passing(Frame.Problem.OVERLOADED, why, RETRY_MILLIS)
        : new Frame.Problem(Frame.Problem.NOT_ALLOWED, why, Packet.TOKEN_FIELD, 0, 0);
  }

  private void ifStillAllowed(Consumer<SyncLink> then) {
    admitted.thenAccept(first ->
        authenticated(who -> {
          if (who.equals(first.who())) {
            then.accept(first.link());
          } else {
            refuse(Frame.Problem.HELLO_FIRST, "the token's permissions have changed");
          }
        }));
  }

  /** Handles a packet. Called by one thread. */
  void received(Packet packet) {
    if (isClosed.get()) {
      return;
    }
    if (!MessageDigest.isEqual(packet.token().getBytes(UTF_8), token.getBytes(UTF_8))) {
      context.mqtt().dropped("malformed");
      return;
    }
    lastHeard = context.scheduler().nanoTime();
    context.sync().bytes("up", "sent", packet.payload().length);
    try {
      byte[] message = incoming.add(packet);
      incomingBytes = incoming.size();
      if (message != null && !enqueue(message)) {
        refuse(Frame.Problem.TOO_MANY, "too many messages are awaiting a response");
      }
    } catch (FrameProblem e) {
      refuse(e.problem().code(), e.problem().detail());
    }
    work(0);
  }

  private synchronized boolean enqueue(byte[] message) {
    if (waiting.size() >= MOST_WAITING || waitingBytes > context.gateway().limits().message()) {
      return false;
    }
    waitingBytes += message.length;
    return waiting.add(message);
  }

  private synchronized byte @Nullable [] dequeue(int finished) {
    running -= finished;
    byte[] message = running < AT_ONCE ? waiting.poll() : null;
    if (message != null) {
      running++;
      waitingBytes -= message.length;
    }
    return message;
  }

  /** Reserves memory for what the link holds now; returns false if there is none. */
  private synchronized boolean reserve() {
    memory.release();
    return isClosed.get() || memory.growTo(waitingBytes + incomingBytes);
  }

  private void work(int finished) {
    byte[] message = dequeue(finished);
    if (!reserve()) {
      refuse(
          Frame.Problem.OVERLOADED,
          "messages in flight have exhausted their share of converge.memory.budget");
    }
    if (message != null) {
      ifStillAllowed(link ->
          link.respond(message)
              .thenAcceptAsync(
                  response -> {
                    send(response);
                    work(1);
                  },
                  context.scheduler()));
    }
  }

  private void push(SyncLink link) {
    link.next()
        .thenAcceptAsync(
            next -> {
              if (next.isEmpty()) {
                close();
                return;
              }
              if (!next.get().isEmpty()) {
                send(FrameCodec.write(next.get()));
              }
              push(link);
            },
            context.scheduler());
  }

  private void send(byte[] message) {
    ifStillAllowed(link -> publish(message, link.takesGzip()));
  }

  private void publish(byte[] message, boolean takesGzip) {
    byte[] sent = takesGzip ? Compression.pack(message) : message;
    Topics topics = context.topics();
    if (broker.test(
        new Packet(topics.down(device), id, "", topics.up(device, context.node()), "", sent))) {
      context.sync().sent(message.length, sent.length);
    } else {
      context.mqtt().dropped("unsent");
    }
  }

  /** Ends the link, and tells the device why. */
  void refuse(String code, String detail) {
    refuse(Frame.Problem.of(code, detail));
  }

  private void refuse(Frame.Problem problem) {
    if (close()) {
      context.sync().problem(problem.code());
      publish(FrameCodec.write(List.of(problem)), false);
    }
  }

  void expire(long nanos) {
    if (nanos - lastHeard > SILENCE) {
      refuse(Frame.Problem.HELLO_FIRST, "the connection was idle for five minutes");
    }
  }

  /** Returns false if the link was closed already. */
  boolean close() {
    boolean wasOpen = !isClosed.getAndSet(true);
    if (wasOpen) {
      boolean unused = reserve();
      onClose.run();
      admitted.thenAccept(first -> first.link().close());
    }
    return wasOpen;
  }
}
