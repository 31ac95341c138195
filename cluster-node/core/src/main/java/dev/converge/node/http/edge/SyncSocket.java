package dev.converge.node.http.edge;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.edge.protocol.Capabilities;
import dev.converge.edge.protocol.Compression;
import dev.converge.edge.protocol.Deltas;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.FrameCodec;
import dev.converge.edge.protocol.FrameProblem;
import dev.converge.node.http.Call;
import dev.converge.node.http.CallerShare;
import dev.converge.node.http.Problem;
import dev.converge.node.http.RequestBody;
import dev.converge.node.http.StreamEnd;
import dev.converge.node.http.Subprotocols;
import dev.converge.node.http.UnsentData;
import dev.converge.node.http.admission.Connections;
import dev.converge.node.http.listener.HttpListener;
import dev.converge.node.load.CallerQuota;
import dev.converge.node.metrics.SyncMetrics;
import dev.converge.node.sync.gateway.Gateway;
import dev.converge.node.sync.gateway.SyncLink;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.ws.Message;
import org.apache.pekko.http.javadsl.model.ws.TextMessage;
import org.apache.pekko.http.javadsl.model.ws.WebSocketUpgrade;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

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

  private static final Message STOPS =
      TextMessage.create(new String(FrameCodec.write(List.of(Gateway.STOPS)), UTF_8));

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
  private final Materializer materializer;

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
    this.materializer = HttpListener.materializer(system.classicSystem());
  }

  HttpResponse accept(Call call, WebSocketUpgrade upgrade) {
    call.onlyQuery("session");
    if (Subprotocols.of(upgrade).noneMatch(Capabilities.SUBPROTOCOL::equals)) {
      throw Problem.badRequest(
          "the WebSocket handshake must request the subprotocol " + Capabilities.SUBPROTOCOL);
    }
    SyncLink link =
        gateway.link(Optional.ofNullable(call.query().get("session")), call.who(), "websocket");
    CallerShare share = call.share();
    UnsentData unsent = share.unsent();
    Deltas received = new Deltas();
    Deltas sent = new Deltas();
    Pause pause = new Pause();
    Source<Outgoing, NotUsed> pushed =
        pushes(link)
            .mapAsync(
                1, frames -> share.compute(() -> encode(FrameCodec.write(frames), link, unsent)));
    Flow<Message, Message, NotUsed> flow =
        Flow.<Message>create()
            .mapAsync(
                1,
                message -> pause.then(() -> submit(link, share, unsent, message, received, pause)))
            .watchTermination(
                (none, ended) -> {
                  StreamEnd.then(ended, link::close);
                  return none;
                })
            .mapAsyncUnordered(
                AT_ONCE - 1, response -> response) // one more waits in the stage before
            .merge(pushed, true)
            .map(outgoing -> outgoing.message(sent))
            .watchTermination(
                (none, ended) -> {
                  StreamEnd.then(ended, unsent::close);
                  return none;
                });
    return upgrade.handleMessagesWith(
        connections.deviceSocket(flow, STOPS, call), Capabilities.SUBPROTOCOL);
  }

  /** Streams the messages that the gateway pushes, until the link is to be closed. */
  static Source<List<Frame>, NotUsed> pushes(SyncLink link) {
    return Source.unfoldAsync(
            link,
            same -> same.next().thenApply(next -> next.map(frames -> Pair.create(same, frames))))
        .filter(SyncLink::isMessage);
  }

  /**
   * Receives a message and passes it to the gateway, on a thread that serves no connections.
   * Completes, with the future response, once the next message may follow.
   */
  private CompletionStage<CompletionStage<Outgoing>> submit(
      SyncLink link,
      CallerShare share,
      UnsentData unsent,
      Message message,
      Deltas deltas,
      Pause pause) {
    CallerQuota.Holding reservation = bytes.holding(share.caller());
    AtomicBoolean isAwaited = new AtomicBoolean(true);
    signalProgress(link, isAwaited, MOST_SIGNALS);
    return collect(message, reservation)
        .<CompletionStage<Outgoing>>thenComposeAsync(
            collected -> {
              byte[] content = collected.map(ByteString::toArray).orElse(null);
              if (content == null || !reserveUnpacked(content, reservation)) {
                metrics.problem(Frame.Problem.OVERLOADED);
                pause.begin();
                return completedFuture(completedFuture(encode(NO_MEMORY, link, unsent)));
              }
              metrics.bytes("up", "sent", content.length);
              return share.decode(
                  content,
                  null,
                  () ->
                      respond(link, content, message.isText(), deltas, isAwaited)
                          .thenApply(response -> encode(response, link, unsent)));
            },
            workers)
        .thenApply(response -> response.whenComplete((done, error) -> isAwaited.set(false)))
        .whenComplete((response, error) -> reservation.release());
  }

  /** A large message that waits for its turn also holds the input that has arrived behind it. */
  private boolean reserveUnpacked(byte[] content, CallerQuota.Holding reservation) {
    long size = RequestBody.claimedSize(content, gateway.limits().message());
    return size <= ORDINARY_BYTES || reservation.growTo(size);
  }

  private CompletionStage<byte[]> respond(
      SyncLink link, byte[] content, boolean isText, Deltas deltas, AtomicBoolean isAwaited) {
    boolean isDelta = !isText && !Compression.isPacked(content) && link.can(Capabilities.DELTA);
    try {
      return link.respond(isDelta ? deltas.decode(content) : content, () -> isAwaited.set(false));
    } catch (FrameProblem e) {
      metrics.problem(e.problem().code());
      return completedFuture(FrameCodec.write(List.of(e.problem())));
    }
  }

  /** Keeps a device from giving up while its message waits: reconnecting would add to the load. */
  private void signalProgress(SyncLink link, AtomicBoolean isAwaited, int times) {
    var unused =
        materializer
            .system()
            .scheduler()
            .scheduleOnce(
                SIGNAL_EVERY,
                () -> {
                  if (isAwaited.get()) {
                    link.signalProgress();
                    if (times > 1) {
                      signalProgress(link, isAwaited, times - 1);
                    }
                  }
                },
                materializer.executionContext());
  }

  /**
   * Collects a message; of one that is too large, just enough for the gateway to say so. Empty if
   * there is no memory for it.
   */
  private CompletionStage<Optional<ByteString>> collect(
      Message message, CallerQuota.Holding reservation) {
    if (message.isStrict()) {
      ByteString all =
          message.isText()
              ? ByteString.fromString(message.asTextMessage().getStrictText())
              : message.asBinaryMessage().getStrictData();
      return completedFuture(Optional.of(all).filter(bytes -> reservation.growTo(all.size())));
    }
    Source<ByteString, ?> pieces =
        message.isText()
            ? message.asTextMessage().getStreamedText().map(ByteString::fromString)
            : message.asBinaryMessage().getStreamedData();
    int limit = gateway.limits().message();
    return pieces
        .completionTimeout(MESSAGE_TIME)
        .runFold(
            Optional.of(ByteString.emptyByteString()),
            (received, piece) ->
                received
                    .map(all -> all.size() > limit ? all : all.concat(piece))
                    .filter(all -> reservation.growTo(all.size())),
            materializer);
  }

  /**
   * Stops reading from a device that was asked to wait. Otherwise it could keep the node busy with
   * receiving large messages only to refuse them.
   */
  private final class Pause {
    private volatile CompletableFuture<Boolean> ended = completedFuture(true);

    void begin() {
      ended =
          new CompletableFuture<Boolean>()
              .completeOnTimeout(true, NO_MEMORY_PAUSE, TimeUnit.MILLISECONDS);
    }

    <T> CompletionStage<T> then(Supplier<CompletionStage<T>> next) {
      return ended.isDone() ? next.get() : ended.thenComposeAsync(done -> next.get(), workers);
    }
  }

  /** A message that is ready to be sent, except for delta encoding, which depends on the order. */
  private interface Outgoing {
    Message message(Deltas deltas);
  }

  private Outgoing encode(byte[] response, SyncLink link, UnsentData unsent) {
    if (response.length <= Deltas.LARGEST && link.can(Capabilities.DELTA)) {
      return deltas -> {
        byte[] delta = deltas.encode(response);
        metrics.sent(response.length, delta.length);
        return unsent.binaryMessage(delta);
      };
    }
    byte[] sent = link.takesGzip() ? Compression.pack(response) : response;
    try {
      Message message =
          Compression.isPacked(sent)
              ? unsent.binaryMessage(sent)
              : unsent.textMessage(new String(sent, UTF_8));
      metrics.sent(response.length, sent.length);
      return deltas -> message;
    } catch (Problem noRoom) {
      metrics.problem(Frame.Problem.OVERLOADED);
      return encode(NO_MEMORY, link, unsent);
    }
  }
}
