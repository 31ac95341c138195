package dev.converge.node.sync.gateway;

/** The gateway was too busy to read an entity for a device. */
final class ReadDeferredException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  ReadDeferredException() {
    super("the gateway is busy", null, false, false);
  }
}
