package dev.converge.pekko.connection;

import dev.converge.pekko.threads.Materializers;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.io.Inet;
import org.apache.pekko.io.TcpSO;
import org.apache.pekko.stream.ActorAttributes;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.TLSClosing;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.Tcp;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * TCP sockets of Pekko Streams, with Converge's settings. Thread-safe.
 *
 * @param clientHost the local address to connect from; empty for any
 * @param tls the encryption of connections; empty for none
 */
record Sockets(
    ActorSystem system, Materializer materializer, String clientHost, Optional<ConnectionTls> tls) {
  /** Pekko's own threads: signs of life must not wait for what users' actors do. */
  static final String THREADS = "pekko.actor.internal-dispatcher";

  private static final Attributes ON_THREADS = ActorAttributes.dispatcher(THREADS);
  private static final List<Inet.SocketOption> OPTIONS = List.of(TcpSO.tcpNoDelay(true));
  private static final Pattern ADDRESS = Pattern.compile("[^\\s/]{1,255}:[0-9]{1,5}");
  private static final int WAITING = 100;

  Sockets(ActorSystem system, String clientHost, Optional<ConnectionTls> tls) {
    this(system, Materializers.on(system, THREADS), clientHost, tls);
  }

  /** Connects to an address; the stage hears of it if that fails. */
  void open(String address, SocketStage stage) {
    Optional<InetSocketAddress> from =
        clientHost.isEmpty() ? Optional.empty() : Optional.of(new InetSocketAddress(clientHost, 0));
    var unused =
        connection(check(address), from)
            .join(Flow.fromGraph(stage))
            .addAttributes(ON_THREADS)
            .run(materializer);
  }

  private Flow<ByteString, ByteString, ?> connection(
      InetSocketAddress to, Optional<InetSocketAddress> from) {
    Optional<Duration> limit = Optional.of(Duration.ofMillis(Caller.CONNECT));
    if (tls.isEmpty()) {
      return Tcp.get(system).outgoingConnection(to, from, OPTIONS, false, limit, Optional.empty());
    }
    return Tcp.get(system)
        .outgoingConnectionWithTls(
            to,
            () -> tls.get().client(to.getHostString(), to.getPort()),
            from,
            OPTIONS,
            limit,
            Optional.empty(),
            session -> Optional.empty(),
            TLSClosing.eagerClose());
  }

  /**
   * Takes connections.
   *
   * @param stages for each one; null to close it
   * @throws IllegalStateException if nobody can listen there
   */
  Tcp.ServerBinding listen(String host, int port, Supplier<@Nullable SocketStage> stages) {
    try {
      return incoming(host, port)
          .to(Sink.foreach(connection -> connection.handleWith(flow(stages.get()), materializer)))
          .run(materializer)
          .toCompletableFuture()
          .join();
    } catch (CompletionException e) {
      throw new IllegalStateException(
          ("Cannot listen for peer connections on " + host + ":" + port + ": " + e.getCause())
              + ". Configure another address, or stop the process that is using this one.",
          e);
    }
  }

  private Source<Tcp.IncomingConnection, CompletionStage<Tcp.ServerBinding>> incoming(
      String host, int port) {
    return tls.isEmpty()
        ? Tcp.get(system).bind(host, port, WAITING, OPTIONS, false, Optional.empty())
        : Tcp.get(system)
            .bindWithTls(
                host,
                port,
                tls.get()::server,
                WAITING,
                OPTIONS,
                Optional.empty(),
                session -> Optional.empty(),
                TLSClosing.eagerClose());
  }

  private static Flow<ByteString, ByteString, ?> flow(@Nullable SocketStage stage) {
    return stage == null
        ? Flow.fromSinkAndSource(Sink.cancelled(), Source.empty())
        : Flow.fromGraph(stage).addAttributes(ON_THREADS);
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
