package dev.converge.node.cli.probe;

import dev.converge.edge.client.shell.Transport;
import dev.converge.edge.protocol.Frame;
import dev.converge.replica.threads.Daemon;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * A transport that loses a share of the messages in each direction. The connection ends with each
 * loss, since that is the only way in which TCP loses a message. Thread-safe.
 */
final class LossyTransport implements Transport {
  private static final String WHY = "a message was dropped (--loss)";

  private final Transport inner;
  private final BooleanSupplier isLost;
  private final Map<Long, Listener> listeners = new ConcurrentHashMap<>();

  LossyTransport(Transport inner, BooleanSupplier isLost) {
    this.inner = inner;
    this.isLost = isLost;
  }

  @Override
  public void open(long link, long gateway, Listener listener) {
    listeners.put(link, listener);
    inner.open(
        link,
        gateway,
        new Listener() {
          @Override
          public void opened(long link) {
            listener.opened(link);
          }

          @Override
          public void received(long link, List<Frame> message) {
            if (isLost.getAsBoolean()) {
              listener.lost(link, WHY, 0);
            } else {
              listener.received(link, message);
            }
          }

          @Override
          public void lost(long link, String why, long after) {
            listener.lost(link, why, after);
          }

          @Override
          public void refused(long link, String code, String why, long after) {
            listener.refused(link, code, why, after);
          }
        });
  }

  @Override
  public void send(long link, List<Frame> message) {
    Listener listener = listeners.get(link);
    if (listener != null && isLost.getAsBoolean()) {
      // Not on this thread, which is in the middle of a step of the device.
      Daemon.SHARED.execute(() -> listener.lost(link, WHY, 0));
    } else {
      inner.send(link, message);
    }
  }

  @Override
  public void close(long link) {
    listeners.remove(link);
    inner.close(link);
  }

  @Override
  public void close() {
    inner.close();
  }
}
