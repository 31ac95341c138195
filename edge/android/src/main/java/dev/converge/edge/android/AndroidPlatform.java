package dev.converge.edge.android;

import android.content.Context;
import android.os.SystemClock;
import android.security.NetworkSecurityPolicy;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.Platform;
import dev.converge.edge.client.internal.store.SqlDatabase;
import java.io.File;

/**
 * The Android platform: the system's SQLite library, and a monotonic clock that keeps running while
 * the device sleeps.
 */
public final class AndroidPlatform implements Platform {
  /**
   * Returns a configuration for Android. Its data directory is excluded from application backups,
   * because a backup restored to a second phone would duplicate the device name and lack the
   * encryption key.
   */
  public static EdgeConfig config(Context context) {
    return EdgeConfig.in(new File(context.getNoBackupFilesDir(), "converge"))
        .platform(new AndroidPlatform());
  }

  @Override
  @InternalApi
  public SqlDatabase openDatabase(File file) {
    return new AndroidDatabase(file);
  }

  @Override
  public long steadyMillis() {
    return SystemClock.elapsedRealtime();
  }

  @Override
  public boolean allowsCleartext(String host) {
    return NetworkSecurityPolicy.getInstance().isCleartextTrafficPermitted(host);
  }
}
