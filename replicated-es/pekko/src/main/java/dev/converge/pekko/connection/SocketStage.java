package dev.converge.pekko.connection;

import dev.converge.pekko.connection.Connection.Message;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.apache.pekko.stream.AbruptTerminationException;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/** Connects a {@link Line} to a Pekko socket: passes bytes between them, and supplies the time. */
final class SocketStage extends GraphStage<FlowShape<ByteString, ByteString>> {
  private static final Duration TICK = Duration.ofMillis(100);

  /** A listener for a line's events, called on the socket's thread; must not block. */
  interface Owner {
    /** Signals that both ends are authenticated. */
    void proved(Line line);

    /** Handles a received message. */
    void received(Message message);

    /** Signals that the line has ended, with the reason. */
    void ended(Line line, String why);
  }

  private final Inlet<ByteString> in = Inlet.create("bytes.in");
  private final Outlet<ByteString> out = Outlet.create("bytes.out");
  private final FlowShape<ByteString, ByteString> shape = FlowShape.of(in, out);
  private final Line line;
  private final Owner owner;

  SocketStage(Line line, Owner owner) {
    this.line = line;
    this.owner = owner;
  }

  @Override
  public FlowShape<ByteString, ByteString> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes inheritedAttributes) {
    return new Logic();
  }

  private final class Logic extends TimerGraphStageLogic {
    private boolean wasUp;
    private @Nullable String why;

    Logic() {
      super(shape);
      setHandler(
          in,
          new AbstractInHandler() {
            @Override
            public void onPush() {
              read(grab(in));
            }

            @Override
            public void onUpstreamFinish() {
              why = line.peer() + " closed the connection";
              completeStage();
            }

            @Override
            public void onUpstreamFailure(Throwable error) {
              why = reason(error);
              failStage(error);
            }
          });
      setHandler(
          out,
          new AbstractOutHandler() {
            @Override
            public void onPull() {
              write();
            }

            @Override
            public void onDownstreamFinish(Throwable cause) throws Exception {
              // Comes first where no socket could be opened.
              why = why == null ? reason(cause) : why;
              super.onDownstreamFinish(cause);
            }
          });
    }

    @Override
    public void preStart() {
      AsyncCallback<Boolean> wake = createAsyncCallback(there -> write());
      line.onWake(() -> wake.invoke(true));
      scheduleAtFixedRate("tick", TICK, TICK);
      pull(in);
    }

    @Override
    public void onTimer(Object key) {
      write();
      String end = line.end();
      if (end != null && !isClosed(out)) {
        // What is not written by now never will be: the socket goes at once, with all that waits.
        why = end;
        failStage(new IllegalStateException(end));
      }
    }

    private void read(ByteString bytes) {
      for (ByteBuffer buffer : bytes.getByteBuffers()) {
        List<Message> messages = line.received(buffer);
        if (!wasUp && line.isUp()) {
          wasUp = true;
          owner.proved(line);
        }
        messages.forEach(owner::received);
      }
      write();
      if (!isClosed(in)) {
        pull(in);
      }
    }

    private void write() {
      if (!isAvailable(out)) {
        return;
      }
      byte[] next = line.next();
      if (next != null) {
        push(out, ByteString.fromArrayUnsafe(next));
        return;
      }
      why = line.end();
      if (why != null) {
        completeStage();
      }
    }

    @Override
    public void postStop() {
      owner.ended(line, why == null ? "the node's actor system is terminating" : why);
    }
  }

  /** Pekko's cancellations have no message, and its shutdown names only an internal actor. */
  private static String reason(Throwable failure) {
    if (failure instanceof AbruptTerminationException) {
      return "this node is stopping";
    }
    return Objects.requireNonNullElse(failure.getMessage(), "the connection was closed");
  }
}
