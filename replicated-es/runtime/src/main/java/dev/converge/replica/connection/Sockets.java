package dev.converge.replica.connection;

import dev.converge.replica.threads.Failures;
import dev.converge.replica.threads.ScalaStages;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.net.ssl.SSLEngine;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.io.Dns;
import org.apache.pekko.io.dns.DnsProtocol;
import org.apache.pekko.pattern.Patterns;
import org.jspecify.annotations.Nullable;

/**
 * The TCP sockets between nodes. They have threads of their own, so that heartbeats do not wait for
 * HTTP requests or users' actors. Threads start on demand, and end with the actor system.
 * Thread-safe.
 */
final class Sockets {
  /** Pekko's own threads, for work beside the sockets that must not wait for users' actors. */
  static final String THREADS = "pekko.actor.internal-dispatcher";

  private static final Pattern ADDRESS = Pattern.compile("[^\\s/]{1,255}:[0-9]{1,5}");
  private static final int WAITING = 100;
  private static final int MAX_THREADS = 8;
  private static final Duration UNBIND_TIMEOUT = Duration.ofSeconds(2);

  private final ActorSystem system;
  private final ConnectionSettings settings;

  // Guarded by this:
  private @Nullable EventLoopGroup acceptor;
  private @Nullable EventLoopGroup workers;

  Sockets(ActorSystem system, ConnectionSettings settings) {
    this.system = system;
    this.settings = settings;
  }

  private synchronized EventLoopGroup acceptor() {
    if (acceptor == null) {
      acceptor = threads("converge-peers-accept", 1, _ -> unbind());
    }
    return acceptor;
  }

  private synchronized EventLoopGroup workers() {
    if (workers == null) {
      int half = Runtime.getRuntime().availableProcessors() / 2;
      workers = threads("converge-peers", Math.clamp(half, 1, MAX_THREADS), this::stop);
    }
    return workers;
  }

  /** The replacement of this class is not in Netty 4.1, which an application may have selected. */
  @SuppressWarnings("deprecation")
  private EventLoopGroup threads(String name, int count, Consumer<EventLoopGroup> stop) {
    EventLoopGroup group =
        new io.netty.channel.nio.NioEventLoopGroup(count, new DefaultThreadFactory(name, true));
    system.registerOnTermination((Runnable) () -> stop.accept(group));
    return group;
  }

  /**
   * Stops the workers. Netty warns of each accepted socket that reaches a stopping thread, so the
   * ports close first, and each thread stops only after the sockets that are in its queue.
   */
  private void stop(EventLoopGroup group) {
    unbind();
    for (EventExecutor thread : group) {
      thread.execute(() -> thread.shutdownGracefully(0, 0, TimeUnit.SECONDS));
    }
  }

  /**
   * Connects to an address; the handler hears of it if that fails.
   *
   * @param at replaces the lookup of the host name, which a certificate must still have
   */
  void open(String address, @Nullable InetAddress at, SocketHandler handler) {
    InetSocketAddress to = check(address);
    EventLoop thread = workers().next();
    CompletionStage<@Nullable InetSocketAddress> local =
        settings.clientHost().isEmpty()
            ? CompletableFuture.completedFuture(null)
            : resolve(settings.clientHost()).thenApply(host -> new InetSocketAddress(host, 0));
    // On the socket's thread, so that a failure is reported with its cause before the socket
    // closes.
    (at != null ? CompletableFuture.completedFuture(at) : resolve(to.getHostString()))
        .thenAcceptBothAsync(
            local,
            (host, from) ->
                new Bootstrap()
                    .group(thread)
                    .channel(NioSocketChannel.class)
                    .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) Caller.CONNECT)
                    .handler(
                        pipeline(
                            () -> handler, tls -> tls.client(to.getHostString(), to.getPort())))
                    .connect(new InetSocketAddress(host, to.getPort()), from)
                    .addListener(connected -> {
                      if (!connected.isSuccess()) {
                        handler.failed(connected.cause());
                      }
                    }),
            thread)
        .exceptionally(error -> {
          handler.failed(Failures.cause(error));
          return null;
        });
  }

  /** Uses Pekko's resolver and its settings. Netty's would block the thread's other sockets. */
  private CompletionStage<InetAddress> resolve(String host) {
    return ScalaStages.plain(
            Patterns.ask(Dns.get(system).manager(), DnsProtocol.resolve(host), settings.silence()))
        .handle((answer, _) -> {
          try {
            if (answer instanceof DnsProtocol.Resolved found && found.records().nonEmpty()) {
              return found.address();
            }
            throw new UnknownHostException("cannot resolve the host name '" + host + "'");
          } catch (UnknownHostException e) {
            throw new CompletionException(e);
          }
        });
  }

  /**
   * Takes connections, and returns the port.
   *
   * @param handlers for each connection; null to close it
   * @throws IllegalStateException if nobody can listen there
   */
  int listen(String host, int port, Supplier<@Nullable SocketHandler> handlers) {
    ChannelFuture bound =
        new ServerBootstrap()
            .group(acceptor(), workers())
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_BACKLOG, WAITING)
            .childHandler(pipeline(handlers, ConnectionTls::server))
            .bind(host, port)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IllegalStateException(
          ("Cannot listen for peer connections on " + host + ":" + port + ": " + bound.cause())
              + ". Configure another address, or stop the process that is using this one.",
          bound.cause());
    }
    return ((InetSocketAddress) bound.channel().localAddress()).getPort();
  }

  private ChannelInitializer<SocketChannel> pipeline(
      Supplier<@Nullable SocketHandler> handlers, Function<ConnectionTls, SSLEngine> engine) {
    return new ChannelInitializer<>() {
      @Override
      protected void initChannel(SocketChannel channel) {
        SocketHandler handler = handlers.get();
        if (handler == null) {
          channel.close();
          return;
        }
        channel.pipeline().addLast(handler);
        settings.tls().map(engine).ifPresent(it -> channel.pipeline().addFirst(encryption(it)));
      }
    };
  }

  private SslHandler encryption(SSLEngine engine) {
    // The key exchange takes milliseconds, for which no other connection should wait.
    SslHandler handler = new SslHandler(engine, system.dispatchers().lookup(THREADS));
    handler.setHandshakeTimeoutMillis(0); // the line's own timeout applies
    return handler;
  }

  /** Closes the ports, and waits until a restart in this process can bind them again. */
  synchronized void unbind() {
    if (acceptor != null) {
      // A port is free only once the selector has dropped its channel.
      acceptor
          .shutdownGracefully(0, 0, TimeUnit.SECONDS)
          .awaitUninterruptibly(UNBIND_TIMEOUT.toMillis());
    }
  }

  /**
   * Reads an address.
   *
   * @param address {@code host:port}
   * @throws IllegalArgumentException if it is not that
   */
  static InetSocketAddress check(String address) {
    if (!ADDRESS.matcher(address).matches()) {
      throw new IllegalArgumentException(
          "expected an address as host:port, but was '" + address + "'");
    }
    int colon = address.lastIndexOf(':');
    return InetSocketAddress.createUnresolved(
        address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
  }
}
