package dev.converge.edge.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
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

  /**
   * Returns the units of this device, which it can sell now unless the escrow {@link #isClosed}.
   */
  public long share() {
    return Math.max(0, view().value().path("shares").path(Escrow.device(client.device())).asLong());
  }

  /** Returns whether this device has learned that the escrow is closed, and so refuses sales. */
  public boolean isClosed() {
    return view().value().path("closed").asBoolean();
  }

  /** Asks for more units. The share grows by all of them or none, with a later sync. */
  public Written acquire(long amount) {
    return write("acquire", amount);
  }

  /**
   * Sells units.
   *
   * @throws RefusedException if the share is smaller, or the escrow is closed
   */
  public Written take(long amount) {
    return write("take", amount);
  }

  /** Undoes a sale, as the command {@code return}. The share grows with a later sync. */
  public Written putBack(long amount) {
    return write("return", amount);
  }

  /** Works like {@link #putBack(long)}, but counts once for each name of a sale. */
  public Written putBack(long amount, String sale) {
    return write(command("return", amount).put("sale", sale));
  }

  /**
   * Removes units without a sale, also from a closed escrow.
   *
   * @throws RefusedException if the share is smaller
   */
  public Written writeOff(long amount) {
    return write("writeOff", amount);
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
    return write(command(command, amount));
  }

  private static ObjectNode command(String name, long amount) {
    return Json.object().put("command", name).put("amount", BigInteger.valueOf(amount));
  }
}
