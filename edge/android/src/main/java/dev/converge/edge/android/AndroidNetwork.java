package dev.converge.edge.android;

import android.content.Context;
import android.net.ConnectivityManager;
import android.net.Network;
import android.net.NetworkCapabilities;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.core.NetworkQuality;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Notifies a client when the default network becomes available, is lost, or changes in quality. */
public final class AndroidNetwork implements AutoCloseable {
  private static final int POOR_BELOW_KBPS = 150;
  private static final int LIMITED_BELOW_KBPS = 2_000;

  private final ConnectivityManager connectivity;
  private final Consumer<NetworkQuality> gained;
  private final Runnable lost;
  private final Callback callback = new Callback();
  private final AtomicBoolean isClosed = new AtomicBoolean();

  AndroidNetwork(Context context, Consumer<NetworkQuality> gained, Runnable lost) {
    this.connectivity = context.getApplicationContext().getSystemService(ConnectivityManager.class);
    this.gained = gained;
    this.lost = lost;
    connectivity.registerDefaultNetworkCallback(callback);
  }

  /**
   * Monitors the network until the returned object is closed. Requires the {@code
   * ACCESS_NETWORK_STATE} permission.
   */
  public static AndroidNetwork watch(Context context, EdgeClient client) {
    return new AndroidNetwork(context, client::networkChanged, () -> client.networkChanged(false));
  }

  private NetworkQuality qualityOf(NetworkCapabilities network) {
    int kbps = network.getLinkUpstreamBandwidthKbps(); // 0 if unknown
    if (kbps > 0 && kbps < LIMITED_BELOW_KBPS) {
      return kbps < POOR_BELOW_KBPS ? NetworkQuality.POOR : NetworkQuality.LIMITED;
    }
    boolean savesData =
        !network.hasCapability(NetworkCapabilities.NET_CAPABILITY_NOT_METERED)
            && connectivity.getRestrictBackgroundStatus()
                != ConnectivityManager.RESTRICT_BACKGROUND_STATUS_DISABLED;
    return savesData ? NetworkQuality.LIMITED : NetworkQuality.GOOD;
  }

  private record Link(Network network, NetworkQuality quality, boolean isValidated) {}

  /**
   * The receiver of Android's calls, which come on one thread. A new network always reports its
   * capabilities.
   */
  private final class Callback extends ConnectivityManager.NetworkCallback {
    private @Nullable Link current;

    @Override
    public void onCapabilitiesChanged(Network network, NetworkCapabilities capabilities) {
      Link link =
          new Link(
              network,
              qualityOf(capabilities),
              capabilities.hasCapability(NetworkCapabilities.NET_CAPABILITY_VALIDATED));
      if (link.equals(current)) {
        return; // Each change of the signal's strength comes here, and must not start a sync.
      }
      if (current != null && !current.network().equals(network)) {
        lost.run(); // A connection over the old network would only time out.
      }
      current = link;
      gained.accept(link.quality());
    }

    @Override
    public void onLost(Network network) {
      if (current != null && current.network().equals(network)) {
        current = null;
        lost.run();
      }
    }
  }

  @Override
  public void close() {
    if (!isClosed.getAndSet(true)) {
      connectivity.unregisterNetworkCallback(callback);
    }
  }
}
