package dev.converge.node.http.listener;

import dev.converge.node.http.message.HttpRequest;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.replica.threads.BatchingExecutor;
import dev.converge.replica.threads.Materializers;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.Materializer;
import org.jspecify.annotations.Nullable;

/**
 * Accepts connections, and passes their requests to a handler. Each connection stays on one of a
 * few threads, which reads, decrypts, parses and writes without a hand-off. Thread-safe.
 */
public final class HttpListener {
  private static final String DISPATCHER = "converge-http-dispatcher";

  /** A connection that was used more recently is about to be used again, and is not displaced. */
  private static final Duration MIN_IDLE = Duration.ofSeconds(2);

  /** The time for a request that arrives just as its idle connection is displaced. */
  private static final Duration LAST_REQUEST = Duration.ofMinutes(1);

  /** Bounds the input that a connection holds while it is not being read. */
  private static final int MAX_READ = 32 << 10;

  /** The server's side of a listener. It is called on connection threads, and must not block. */
  public interface Handler {
    /** Serves a request; the result must not fail. */
    CompletionStage<HttpResponse> handle(HttpRequest request);

    /** Returns the response to a request that was not served within the request timeout. */
    HttpResponse timedOut(HttpRequest request);

    /** Returns the response to what is not a valid request. */
    HttpResponse malformed(int status, String title, String detail);

    /** Receives 1 when a connection begins to speak HTTP, and -1 when it stops. */
    void opened(int more);

    /** Returns whether a new connection must displace an idle one. */
    boolean isFull();
  }

  /** What all connections of a listener use. */
  record Shared(ListenerSettings settings, Handler handler, ResponseWriter writer) {}

  private final Shared shared;
  private final Optional<Supplier<SSLEngine>> tls;
  private final Materializer materializer;
  private final Set<Connection> open = ConcurrentHashMap.newKeySet();

  /** The accepted connections that count against the limit; changed on the acceptor's thread. */
  private final AtomicInteger accepted = new AtomicInteger();

  /** Separate, so that new connections do not wait for those that are being served. */
  private final EventLoopGroup acceptor = threads("converge-http-accept", 1);

  private final EventLoopGroup workers =
      threads("converge-http", Math.max(1, Runtime.getRuntime().availableProcessors() / 2));

  private final Channel server;
  private volatile @Nullable Duration stoppingWithin;
  private volatile boolean isEnding;

  /**
   * Listens.
   *
   * @param system has the settings, runs streamed bodies, and ends the threads when it terminates
   * @param tls makes an engine for each connection; empty for plain HTTP
   * @throws IOException if the port is taken
   */
  public HttpListener(
      ActorSystem system, String host, int port, Optional<Supplier<SSLEngine>> tls, Handler handler)
      throws IOException {
    ListenerSettings settings = ListenerSettings.of(system.settings().config());
    this.tls = tls;
    this.materializer = materializer(system);
    this.shared =
        new Shared(settings, handler, new ResponseWriter(settings.serverHeader(), materializer));
    ChannelFuture bound = bootstrap(settings).bind(host, port).awaitUninterruptibly();
    if (!bound.isSuccess()) {
      endThreads();
      throw bound.cause() instanceof IOException e ? e : new IOException(bound.cause());
    }
    this.server = bound.channel();
    system.registerOnTermination((Runnable) this::endThreads);
    server.config().setAutoRead(true);
  }

  /** The replacement of this class is not in Netty 4.1, which an application may have selected. */
  @SuppressWarnings("deprecation")
  private static EventLoopGroup threads(String name, int count) {
    EventLoopGroup group =
        new io.netty.channel.nio.NioEventLoopGroup(
            count,
            new DefaultThreadFactory(name, true) {
              @Override
              protected Thread newThread(Runnable loop, String numbered) {
                return new ConnectionThread(loop, numbered);
              }
            });
    group.forEach(
        loop -> loop.execute(() -> ((ConnectionThread) Thread.currentThread()).loop = loop));
    return group;
  }

  /** Wakes the entities once for all the requests that it has read together. */
  private static final class ConnectionThread extends FastThreadLocalThread
      implements BatchingExecutor.Bursts {
    private Executor loop = Runnable::run;

    ConnectionThread(Runnable task, String name) {
      super(task, name);
    }

    @Override
    public void afterBurst(Runnable task) {
      loop.execute(task);
    }
  }

  private ServerBootstrap bootstrap(ListenerSettings settings) {
    ServerBootstrap bootstrap =
        new ServerBootstrap()
            .group(acceptor, workers)
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_BACKLOG, settings.backlog())
            .option(ChannelOption.AUTO_READ, false)
            .handler(new Acceptance())
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel channel) {
                    serve(channel);
                  }
                });
    settings
        .socketOptions()
        .forEach((name, value) -> bootstrap.childOption(ChannelOption.valueOf(name), value));
    return bootstrap;
  }

  /** Leaves connections beyond the limit in the backlog of the operating system. */
  private final class Acceptance extends ChannelInboundHandlerAdapter {
    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      context
          .channel()
          .config()
          .setRecvByteBufAllocator(new ServerChannelRecvByteBufAllocator().maxMessagesPerRead(1));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object connection) {
      count(1);
      context.fireChannelRead(connection);
    }
  }

  private void count(int more) {
    server.config().setAutoRead(accepted.addAndGet(more) < shared.settings().maxConnections());
  }

  private void release() {
    if (!acceptor.isShuttingDown()) {
      acceptor.execute(() -> count(-1));
    }
  }

  /**
   * Creates a materializer on the threads of streamed bodies. They are not those of entities, so
   * that probes and refusals do not queue behind commands.
   */
  public static Materializer materializer(ActorSystem system) {
    return system.dispatchers().hasDispatcher(DISPATCHER)
        ? Materializers.on(system, DISPATCHER)
        : Materializer.matFromSystem(system);
  }

  private void serve(SocketChannel channel) {
    if (shared.handler().isFull() && !displaceIdle()) {
      channel.close();
      release();
      return;
    }
    ListenerSettings settings = shared.settings();
    channel.config().setRecvByteBufAllocator(new AdaptiveRecvByteBufAllocator(64, 2048, MAX_READ));
    SslHandler encryption = tls.map(engines -> encryption(engines.get())).orElse(null);
    Connection connection = new Connection(channel, encryption);
    ChannelPipeline pipeline = channel.pipeline();
    pipeline.addLast(
        new IdleStateHandler(0, 0, settings.idleTimeout().toNanos(), TimeUnit.NANOSECONDS),
        connection);
    if (encryption != null) {
      pipeline.addLast(encryption);
    }
    if (settings.hasHttp2()) {
      pipeline.addLast(new Http2(connection, shared));
    } else {
      speakHttp1(pipeline, connection, shared);
    }
    open.add(connection);
    shared.handler().opened(1);
    connection
        .over()
        .thenRun(() -> {
          open.remove(connection);
          shared.handler().opened(-1);
          release();
        });
    Duration limit = stoppingWithin;
    if (limit != null) {
      connection.closeWithin(limit);
    }
  }

  private SslHandler encryption(SSLEngine engine) {
    if (shared.settings().hasHttp2()) {
      Http2.offer(engine);
    }
    // The key exchange takes milliseconds, for which no other connection should wait.
    SslHandler handler = new SslHandler(engine, materializer.executionContext()::execute);
    handler.setHandshakeTimeoutMillis(0); // a device on a poor link has until the idle timeout
    return handler;
  }

  static void speakHttp1(ChannelPipeline pipeline, Connection connection, Shared shared) {
    pipeline.addLast(
        new RequestDecoder(shared.settings()),
        new HttpResponseEncoder(),
        new Exchanges(connection, shared));
  }

  /** Closes the connection that has been idle longest; returns false if none is idle. */
  private boolean displaceIdle() {
    Connection oldest = null;
    long since = System.nanoTime() - MIN_IDLE.toNanos();
    for (Connection connection : open) {
      long idleSince = connection.idleSince();
      if (idleSince < since) {
        oldest = connection;
        since = idleSince;
      }
    }
    if (oldest != null) {
      oldest.closeWithin(LAST_REQUEST);
    }
    return oldest != null;
  }

  /**
   * Stops taking connections, closes idle ones, and gives running requests {@code limit}. Their
   * responses are still being sent afterwards, until the actor system terminates.
   */
  public CompletionStage<?> stop(Duration limit) {
    stoppingWithin = limit;
    if (isEnding) {
      return CompletableFuture.allOf();
    }
    // The port is free only once the selector has dropped its channel.
    CompletableFuture<Void> unbound = new CompletableFuture<>();
    acceptor.shutdownGracefully(0, 0, TimeUnit.SECONDS).addListener(_ -> unbound.complete(null));
    return unbound.thenCompose(_ -> {
      open.forEach(connection -> connection.closeWithin(limit));
      return CompletableFuture.allOf(
          open.stream().map(Connection::over).toArray(CompletableFuture[]::new));
    });
  }

  /**
   * Ends the threads. Netty warns of each accepted socket that reaches a stopping worker, so the
   * port closes first, and each worker stops only after the sockets that are in its queue.
   */
  private void endThreads() {
    isEnding = true;
    acceptor
        .shutdownGracefully(0, 0, TimeUnit.SECONDS)
        .addListener(_ -> {
          for (EventExecutor worker : workers) {
            worker.execute(() -> worker.shutdownGracefully(0, 0, TimeUnit.SECONDS));
          }
        });
  }
}
