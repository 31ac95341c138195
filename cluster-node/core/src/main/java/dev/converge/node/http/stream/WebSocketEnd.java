package dev.converge.node.http.stream;

import java.util.function.BooleanSupplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.event.Logging;
import org.apache.pekko.http.impl.engine.ws.FrameEvent;
import org.apache.pekko.http.impl.engine.ws.FrameStart;
import org.apache.pekko.http.impl.engine.ws.UpgradeToWebSocketLowLevel;
import org.apache.pekko.http.impl.engine.ws.WebSocket;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.ws.Message;
import org.apache.pekko.http.javadsl.model.ws.WebSocketUpgrade;
import org.apache.pekko.http.scaladsl.settings.ServerSettings;
import org.apache.pekko.stream.Graph;
import org.apache.pekko.stream.javadsl.Flow;
import org.jspecify.annotations.Nullable;
import scala.Option;

/**
 * The close status of one WebSocket (RFC 6455, 7.4.1). Pekko's handler of messages can only report
 * a normal closure or a server error, so the close frame is replaced through the low-level API that
 * the Play framework uses. Thread-safe.
 */
final class WebSocketEnd {
  static final int GOING_AWAY = 1001;
  static final int NOT_TEXT = 1003;
  static final int POLICY = 1008;
  static final int TOO_LARGE = 1009;
  static final int TRY_LATER = 1013;

  private static final int CLOSE = 8;
  private static final int MAX_REASON = 123;

  private final BooleanSupplier isNodeStopping;
  private volatile @Nullable FrameEvent close;

  WebSocketEnd(BooleanSupplier isNodeStopping) {
    this.isNodeStopping = isNodeStopping;
  }

  /**
   * Sets the close code and reason to send when the messages end.
   *
   * @param reason in ASCII; the protocol takes 123 characters of it
   */
  void because(int code, String reason) {
    String taken = reason.substring(0, Math.min(reason.length(), MAX_REASON));
    close = FrameEvent.closeFrame(code, taken, Option.empty());
  }

  /** Clears the close status, because the messages continue after all. */
  void notYet() {
    close = null;
  }

  /** Returns the response that upgrades a connection to a WebSocket. */
  @SuppressWarnings({"unchecked", "rawtypes"}) // a message of Scala is one of Java too
  HttpResponse accept(
      ActorSystem system, WebSocketUpgrade upgrade, Flow<Message, Message, NotUsed> messages) {
    Flow<FrameEvent, FrameEvent, NotUsed> frames =
        WebSocket.stack(
                true,
                ServerSettings.apply(system.settings().config()).websocketSettings(),
                WebSocket.stack$default$3(),
                Logging.getLogger(system, WebSocketEnd.class))
            .join((Flow) messages.map(Message::asScala))
            .asJava();
    return ((UpgradeToWebSocketLowLevel) upgrade)
        .handleFrames((Graph) frames.map(this::replaced), Option.empty());
  }

  private FrameEvent replaced(FrameEvent frame) {
    FrameEvent instead =
        close == null && isNodeStopping.getAsBoolean()
            ? FrameEvent.closeFrame(GOING_AWAY, "the node is stopping", Option.empty())
            : close;
    boolean closes = frame instanceof FrameStart start && start.header().opcode().code() == CLOSE;
    return instead != null && closes ? instead : frame;
  }
}
