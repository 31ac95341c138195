package dev.converge.node.http.listener;

import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.BidiShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.TLSProtocol.SendBytes;
import org.apache.pekko.stream.TLSProtocol.SessionBytes;
import org.apache.pekko.stream.TLSProtocol.SslTlsInbound;
import org.apache.pekko.stream.TLSProtocol.SslTlsOutbound;
import org.apache.pekko.stream.stage.AbstractInOutHandler;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server's side of TLS, on the thread that runs the connection's HTTP. Pekko's own is an actor,
 * and the hand-overs to it and back cost a small request several times its encryption.
 */
final class TlsStage
    extends GraphStage<BidiShape<SslTlsOutbound, ByteString, ByteString, SslTlsInbound>> {
  private static final Logger LOG = LoggerFactory.getLogger(TlsStage.class);

  private final Inlet<SslTlsOutbound> fromHttp = Inlet.create("Tls.fromHttp");
  private final Outlet<ByteString> toSocket = Outlet.create("Tls.toSocket");
  private final Inlet<ByteString> fromSocket = Inlet.create("Tls.fromSocket");
  private final Outlet<SslTlsInbound> toHttp = Outlet.create("Tls.toHttp");
  private final BidiShape<SslTlsOutbound, ByteString, ByteString, SslTlsInbound> shape =
      BidiShape.of(fromHttp, toSocket, fromSocket, toHttp);
  private final Supplier<SSLEngine> engines;

  TlsStage(Supplier<SSLEngine> engines) {
    this.engines = engines;
  }

  @Override
  public BidiShape<SslTlsOutbound, ByteString, ByteString, SslTlsInbound> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  private final class Logic extends GraphStageLogic {
    private final TlsRecords records = new TlsRecords(engines.get());

    Logic() {
      super(shape);
      setHandlers(fromSocket, toHttp, new Inbound());
      setHandlers(fromHttp, toSocket, new Outbound());
    }

    private final class Inbound extends AbstractInOutHandler {
      @Override
      public void onPush() {
        try {
          records.receive(grab(fromSocket));
        } catch (SSLException e) {
          giveUp(e);
        }
        if (records.hasEncrypted() || records.hasUnencrypted() || records.isOutboundDone()) {
          write();
        }
        read();
      }

      @Override
      public void onPull() {
        read();
      }

      @Override
      public void onUpstreamFinish() {
        read();
      }

      @Override
      public void onDownstreamFinish(Throwable cause) {
        // Leave the other direction open for the rest of a response.
        cancel(fromSocket, cause);
      }
    }

    private final class Outbound extends AbstractInOutHandler {
      @Override
      public void onPush() {
        records.send(((SendBytes) grab(fromHttp)).bytes());
        write();
      }

      @Override
      public void onPull() {
        boolean wasBehind = records.hasEncrypted();
        write();
        if (wasBehind) {
          read();
        }
      }

      @Override
      public void onUpstreamFinish() {
        write();
      }
    }

    private void read() {
      if (!isAvailable(toHttp)) {
        return;
      }
      if (records.hasDecrypted()) {
        push(toHttp, new SessionBytes(records.session(), records.takeDecrypted()));
      } else if (records.isInboundDone() || isClosed(fromSocket)) {
        complete(toHttp);
      } else if (!hasBeenPulled(fromSocket) && !records.hasEncrypted()) {
        // Hold back a peer that asks for handshakes without reading the replies.
        pull(fromSocket);
      }
    }

    private void write() {
      if (!isAvailable(toSocket)) {
        return;
      }
      try {
        records.encrypt();
      } catch (SSLException e) {
        giveUp(e);
      }
      if (!records.hasUnencrypted() && isClosed(fromHttp)) {
        records.close();
      }
      if (records.hasEncrypted()) {
        push(toSocket, records.takeEncrypted());
      } else if (!records.hasUnencrypted() && !hasBeenPulled(fromHttp)) {
        tryPull(fromHttp);
      }
      if (records.isOutboundDone()) {
        complete(toSocket);
        cancel(fromHttp);
      }
    }

    private void giveUp(SSLException why) {
      LOG.debug("Closing a TLS connection after an error: {}", why.toString());
      records.close();
      fail(toHttp, why);
      cancel(fromHttp);
    }
  }
}
