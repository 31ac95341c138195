package dev.converge.escrow;

import dev.converge.pekko.EventCodec;
import java.util.function.Consumer;

/** An escrow's events in CBOR. Those of version 2 are parked by 0.7.0, which would misread them. */
final class EscrowEvents implements EventCodec<EscrowEvent> {
  private final EventCodec<EscrowEvent> cbor = EventCodec.cbor(EscrowEvent.class);

  @Override
  public byte[] encode(EscrowEvent event) {
    return cbor.encode(event);
  }

  @Override
  public EscrowEvent decode(byte[] bytes) {
    return cbor.decode(bytes);
  }

  @Override
  public EscrowEvent decode(byte[] bytes, Consumer<String> skipped) {
    return cbor.decode(bytes, skipped);
  }

  @Override
  public int versionOf(EscrowEvent event) {
    return isOfFirstVersion(event) ? 1 : 2;
  }

  /** A return without a name stays readable, so that programs of 0.7.0 allow a rollback. */
  static boolean isOfFirstVersion(EscrowEvent event) {
    return (event instanceof EscrowEvent.Taken taken && taken.hold() == null)
        || (event instanceof EscrowEvent.Added added && added.home() == null)
        || (event instanceof EscrowEvent.Returned returned && returned.sale() == null)
        || event instanceof EscrowEvent.Distributed
        || event instanceof EscrowEvent.Acquired
        || event instanceof EscrowEvent.Released
        || event instanceof EscrowEvent.Reclaimed;
  }

  @Override
  public int newestVersion() {
    return 2;
  }
}
