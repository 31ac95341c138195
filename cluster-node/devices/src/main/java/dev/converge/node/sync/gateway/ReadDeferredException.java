package dev.converge.node.sync.gateway;

import java.util.concurrent.RejectedExecutionException;

/** The gateway was too busy to read an entity for a device. */
final class ReadDeferredException extends RejectedExecutionException {
  private static final long serialVersionUID = 1L;

  ReadDeferredException() {
    super("the gateway is busy");
  }

  @Override
  public synchronized Throwable fillInStackTrace() {
    return this;
  }
}
