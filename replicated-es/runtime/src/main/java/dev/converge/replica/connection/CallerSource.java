package dev.converge.replica.connection;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/**
 * Decides when to call a peer at the IP address from which it has called, or at which it was last
 * seen, instead of looking up its host name. A restarted pod has a new address, which name servers
 * and caches give only much later. Behind address translation, however, only the name is right, so
 * the two take turns. The one that is more likely to work comes first. Single-threaded.
 */
final class CallerSource {
  /** Not a multiple of the two secrets, so that each is tried both ways. */
  private static final int TURNS = 3;

  private String announced = "";
  private @Nullable InetAddress source;
  private boolean comesFirst;
  private boolean isInUse;
  private int attempts;

  /** Records an IP address of the peer, which says that it listens at {@code address}. */
  void seenAt(String address, @Nullable InetAddress from) {
    if (from != null && !from.equals(source)) {
      comesFirst = source != null;
      attempts = 0;
      source = from;
    }
    announced = address;
  }

  /** Returns the IP address for the next attempt to reach {@code address}; null to look it up. */
  @Nullable InetAddress nextFor(String address) {
    isInUse =
        address.equals(announced) && hasName(address) && attempts++ % TURNS == (comesFirst ? 0 : 1);
    return isInUse ? source : null;
  }

  /** Records that the last attempt has succeeded. */
  void proved() {
    comesFirst = isInUse;
    attempts = 0;
  }

  static boolean hasName(String address) {
    return NetUtil.createByteArrayFromIpAddressString(
            address.substring(0, Math.max(0, address.lastIndexOf(':'))))
        == null;
  }
}
