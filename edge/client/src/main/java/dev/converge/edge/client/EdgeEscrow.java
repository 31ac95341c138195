package dev.converge.edge.client;

import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.Handling;
import dev.converge.escrow.Escrow;
import dev.converge.node.json.Json;
import java.math.BigInteger;

/**
 * Stock of which an enrolled device holds a share. A sale within that share is certain at once,
 * also offline.
 */
public final class EdgeEscrow extends EdgeEntity {
  EdgeEscrow(EdgeClient client, EntityName name, Handling handling) {
    super(client, name, handling);
  }

  /** Returns the units that this device can sell now. */
  public long share() {
    return Math.max(0, view().value().path("shares").path(Escrow.device(client.device())).asLong());
  }

  /** Asks for more units. The share grows by all of them or none, with a later sync. */
  public Written acquire(long amount) {
    return write("acquire", amount);
  }

  /**
   * Sells units.
   *
   * @throws RefusedException if the share is smaller
   */
  public Written take(long amount) {
    return write("take", amount);
  }

  /** Undoes a sale, as the command {@code return}. The share grows with a later sync. */
  public Written putBack(long amount) {
    return write("return", amount);
  }

  /**
   * Gives units back to the nodes.
   *
   * @throws RefusedException if the share is smaller
   */
  public Written release(long amount) {
    return write("release", amount);
  }

  private Written write(String command, long amount) {
    return write(Json.object().put("command", command).put("amount", BigInteger.valueOf(amount)));
  }
}
