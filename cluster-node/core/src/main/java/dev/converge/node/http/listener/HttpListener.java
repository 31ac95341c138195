package dev.converge.node.http.listener;

import dev.converge.pekko.threads.Materializers;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.RemoteAddress;
import org.apache.pekko.http.scaladsl.Http;
import org.apache.pekko.http.scaladsl.settings.ServerSettings;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.TLSProtocol.SslTlsInbound;
import org.apache.pekko.stream.TLSProtocol.SslTlsOutbound;
import org.apache.pekko.stream.javadsl.BidiFlow;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.TLSPlacebo;
import org.apache.pekko.stream.javadsl.Tcp;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import scala.Option;

/**
 * Connects Pekko's TCP and HTTP layers, with the settings in {@code pekko.http.server}. Pekko's
 * server builder does the same, but cannot include {@link TlsStage}. Thread-safe.
 */
public final class HttpListener {
  private static final String DISPATCHER = "converge-http-dispatcher";

  /** A connection that was used more recently is about to be used again, and is not displaced. */
  private static final Duration MIN_IDLE = Duration.ofSeconds(2);

  /** The time for a request that arrives just as its idle connection is displaced. */
  private static final Duration LAST_REQUEST = Duration.ofMinutes(1);

  private final Function<HttpRequest, CompletionStage<HttpResponse>> handler;
  private final IntConsumer connections;
  private final BooleanSupplier isFull;
  private final BidiFlow<HttpResponse, ByteString, ByteString, HttpRequest, NotUsed> protocol;
  private final Attributes lateCancellation;
  private final Materializer materializer;
  private final Set<ExchangeStage> open = ConcurrentHashMap.newKeySet();
  private final Tcp.ServerBinding binding;
  private volatile @Nullable Duration stoppingWithin;

  /**
   * Listens.
   *
   * @param tls makes an engine for each connection; empty for plain HTTP
   * @param handler gets requests with the client's address as an attribute
   * @param connections receives 1 when a connection begins to speak HTTP, and -1 when it stops
   * @param isFull returns whether a new connection must displace an idle one
   * @throws java.util.concurrent.CompletionException if the port is taken
   */
  public HttpListener(
      ActorSystem system,
      String host,
      int port,
      Optional<Supplier<SSLEngine>> tls,
      Function<HttpRequest, CompletionStage<HttpResponse>> handler,
      IntConsumer connections,
      BooleanSupplier isFull) {
    ServerSettings settings = ServerSettings.apply(system.settings().config());
    this.handler = handler;
    this.connections = connections;
    this.isFull = isFull;
    this.protocol =
        http(system, settings, tls.isPresent()).atop(encryption(tls)).atop(idleTimeout(settings));
    // Pekko's layer relies on this: a cancellation must not overtake the last response.
    this.materializer = materializer(system);
    this.lateCancellation =
        Attributes.apply(
            new Attributes.CancellationStrategy(
                Attributes.cancellationStrategyAfterDelay(
                    settings.streamCancellationDelay(),
                    Attributes.cancellationStrategyFailStage())));
    this.binding =
        Tcp.get(system)
            .bind(
                host,
                port,
                settings.backlog(),
                settings.getSocketOptions(),
                false,
                Optional.empty())
            .mapAsyncUnordered(settings.maxConnections(), this::serveAsync)
            .to(Sink.ignore())
            .run(materializer)
            .toCompletableFuture()
            .join();
  }

  /**
   * Creates a materializer on the threads of connections. They are not those of entities, so that
   * probes and refusals do not queue behind commands.
   */
  public static Materializer materializer(ActorSystem system) {
    return system.dispatchers().hasDispatcher(DISPATCHER)
        ? Materializers.on(system, DISPATCHER)
        : Materializer.matFromSystem(system);
  }

  /** Returns the layer of the Scala API, as only that can be told that the scheme is https. */
  @SuppressWarnings("unchecked") // Each message of the Java API is one of the Scala API.
  private static BidiFlow<HttpResponse, SslTlsOutbound, SslTlsInbound, HttpRequest, NotUsed> http(
      ActorSystem system, ServerSettings settings, boolean isEncrypted) {
    BidiFlow<?, ?, ?, ?, ?> layer =
        Http.apply(system)
            .serverLayer(settings, Option.empty(), system.log(), isEncrypted)
            .asJava();
    return (BidiFlow<HttpResponse, SslTlsOutbound, SslTlsInbound, HttpRequest, NotUsed>) layer;
  }

  private static BidiFlow<SslTlsOutbound, ByteString, ByteString, SslTlsInbound, NotUsed>
      encryption(Optional<Supplier<SSLEngine>> tls) {
    return tls.isPresent()
        ? BidiFlow.fromGraph(new TlsStage(tls.get()))
        : TLSPlacebo.getInstance().asScala().asJava();
  }

  private static BidiFlow<ByteString, ByteString, ByteString, ByteString, NotUsed> idleTimeout(
      ServerSettings settings) {
    var limit = settings.timeouts().idleTimeout();
    return limit.isFinite()
        ? BidiFlow.bidirectionalIdleTimeout(Duration.ofNanos(limit.toNanos()))
        : BidiFlow.identity();
  }

  /** Building a connection's stream takes longer than accepting the next one. */
  private CompletionStage<Done> serveAsync(Tcp.IncomingConnection socket) {
    return CompletableFuture.supplyAsync(() -> serve(socket), materializer.executionContext())
        .thenCompose(Function.identity());
  }

  /** Closes the connection that has been idle longest; returns false if none is idle. */
  private boolean displaceIdle() {
    ExchangeStage oldest = null;
    long since = System.nanoTime() - MIN_IDLE.toNanos();
    for (ExchangeStage connection : open) {
      long idleSince = connection.idleSince();
      if (idleSince < since) {
        oldest = connection;
        since = idleSince;
      }
    }
    if (oldest != null) {
      var unused = oldest.close(LAST_REQUEST);
    }
    return oldest != null;
  }

  private CompletionStage<Done> serve(Tcp.IncomingConnection socket) {
    if (isFull.getAsBoolean() && !displaceIdle()) {
      Source.<ByteString>empty().via(socket.flow()).to(Sink.cancelled()).run(materializer);
      return CompletableFuture.completedFuture(Done.done());
    }
    RemoteAddress client = RemoteAddress.create(socket.remoteAddress());
    ExchangeStage exchanges =
        new ExchangeStage(
            request -> handler.apply(request.addAttribute(AttributeKeys.remoteAddress, client)));
    open.add(exchanges);
    connections.accept(1);
    Duration limit = stoppingWithin;
    if (limit != null) {
      var unused = exchanges.close(limit);
    }
    Flow.fromGraph(exchanges)
        .join(protocol)
        .join(socket.flow())
        .addAttributes(lateCancellation)
        .run(materializer);
    return exchanges
        .ended()
        .whenComplete(
            (done, never) -> {
              open.remove(exchanges);
              connections.accept(-1);
            });
  }

  /** Stops taking connections, closes idle ones, and gives running requests {@code limit}. */
  public CompletionStage<?> stop(Duration limit) {
    stoppingWithin = limit;
    return binding
        .unbind()
        .thenCompose(
            unbound ->
                CompletableFuture.allOf(
                    open.stream().map(one -> one.close(limit)).toArray(CompletableFuture[]::new)));
  }
}
