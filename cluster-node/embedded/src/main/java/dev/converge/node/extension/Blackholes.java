package dev.converge.node.extension;

import java.lang.reflect.Field;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.artery.ArteryTransport;
import org.apache.pekko.remote.artery.SharedTestState;

/**
 * The links that the conductor of Pekko's Multi-Node TestKit has blocked. Replication does not use
 * remoting, so a {@code blackhole} would otherwise leave it running, and a test of a network
 * partition would pass without one concurrent event.
 */
final class Blackholes {
  private Blackholes() {}

  /**
   * Returns whether remoting to the member with a node's name is blocked, in either direction. It
   * reads Artery's own table, so it changes before the conductor's call completes. Outside Artery's
   * test mode, nothing is ever blocked.
   *
   * @throws IllegalStateException if this version of Pekko keeps that table elsewhere
   */
  static Predicate<String> of(ExtendedActorSystem system, Map<String, Address> members) {
    if (!(system.settings().config().getBoolean("pekko.remote.artery.advanced.test-mode")
        && system.provider() instanceof RemoteActorRefProvider remote
        && remote.transport() instanceof ArteryTransport artery)) {
      return _ -> false;
    }
    SharedTestState links = tableOf(artery);
    Address self = remote.getDefaultAddress();
    return name -> {
      Address peer = members.get(name);
      return peer != null && (links.isBlackhole(self, peer) || links.isBlackhole(peer, self));
    };
  }

  /** Uses reflection, because Pekko has no API or event for blocked links. */
  private static SharedTestState tableOf(ArteryTransport artery) {
    try {
      Field table = ArteryTransport.class.getDeclaredField("testState");
      table.setAccessible(true);
      return (SharedTestState) table.get(artery);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(
          "cannot read the blocked links of this version of Pekko; use the version of"
              + " converge-bom, or turn pekko.remote.artery.advanced.test-mode off",
          e);
    }
  }
}
