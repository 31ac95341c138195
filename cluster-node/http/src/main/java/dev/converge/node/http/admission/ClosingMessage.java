package dev.converge.node.http.admission;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;

/**
 * A stage that passes a stream through until the node ends it, then emits a final message and
 * completes. The message is omitted if another is half sent or there is no demand.
 *
 * @param <T> messages, or pieces of them
 */
final class ClosingMessage<T> extends GraphStage<FlowShape<T, T>> {
  private final Inlet<T> in = Inlet.create("in");
  private final Outlet<T> out = Outlet.create("out");
  private final FlowShape<T, T> shape = FlowShape.of(in, out);
  private final Open open;
  private final T finalMessage;
  private final Predicate<T> endsMessage;

  /** The streams that can be ended. Thread-safe. */
  static final class Open {
    private final Set<Runnable> ends = ConcurrentHashMap.newKeySet();
    private volatile boolean isOver;

    /** Returns the callbacks that end the open streams. */
    Set<Runnable> each() {
      return Set.copyOf(ends);
    }

    /** Ends all, and those that begin later. */
    void endAll() {
      isOver = true;
      ends.forEach(Runnable::run);
    }

    /** Adds a stream; returns false if it is too late, and the stream must end by itself. */
    boolean add(Runnable end) {
      ends.add(end);
      return !isOver;
    }

    void remove(Runnable end) {
      ends.remove(end);
    }
  }

  /**
   * Creates a stage whose streams are registered in {@code open} while they run.
   *
   * @param endsMessage whether a piece is the last of its message
   */
  ClosingMessage(Open open, T finalMessage, Predicate<T> endsMessage) {
    this.open = open;
    this.finalMessage = finalMessage;
    this.endsMessage = endsMessage;
  }

  @Override
  public FlowShape<T, T> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  private final class Logic extends GraphStageLogic implements Runnable {
    private final AsyncCallback<NotUsed> ending = createAsyncCallback(_ -> end());

    private boolean isBetweenMessages = true;
    private boolean isSent;

    Logic() {
      super(shape);
      setHandler(
          in,
          new AbstractInHandler() {
            @Override
            public void onPush() {
              T piece = grab(in);
              if (!isSent) {
                isBetweenMessages = endsMessage.test(piece);
                push(out, piece);
              }
            }
          });
      setHandler(
          out,
          new AbstractOutHandler() {
            @Override
            public void onPull() {
              if (isSent) {
                completeStage();
              } else {
                pull(in);
              }
            }
          });
    }

    @Override
    public void preStart() {
      if (!open.add(this)) {
        completeStage();
      }
    }

    @Override
    public void postStop() {
      open.remove(this);
    }

    /** Ends the stream; called on any thread. */
    @Override
    public void run() {
      ending.invoke(NotUsed.getInstance());
    }

    /**
     * Ends the stream only after the final message is consumed, because connections are closed once
     * all streams end, which would cut it off.
     */
    private void end() {
      if (isSent) {
        return;
      }
      if (isBetweenMessages && isAvailable(out)) {
        isSent = true;
        push(out, finalMessage);
      } else {
        completeStage();
      }
    }
  }
}
