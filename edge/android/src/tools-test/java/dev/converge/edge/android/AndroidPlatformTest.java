package dev.converge.edge.android;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import android.content.Context;
import android.net.ConnectivityManager;
import android.net.Network;
import android.net.NetworkCapabilities;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.EdgeDocument;
import dev.converge.edge.client.Platform;
import dev.converge.edge.client.core.NetworkQuality;
import dev.converge.edge.client.crypto.AesGcm;
import dev.converge.edge.client.internal.store.SqlDatabase;
import dev.converge.edge.client.store.Damage;
import dev.converge.edge.client.store.StorageFullException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.Test;
import org.junit.runner.RunWith;
import org.robolectric.RobolectricTestRunner;
import org.robolectric.RuntimeEnvironment;
import org.robolectric.annotation.Config;
import org.robolectric.shadow.api.Shadow;
import org.robolectric.shadows.ShadowConnectivityManager;
import org.robolectric.shadows.ShadowNetwork;
import org.robolectric.shadows.ShadowNetworkCapabilities;

/** Runs the framework's classes of Android 8 on the JVM, with a native SQLite and cursor window. */
@RunWith(RobolectricTestRunner.class)
@Config(sdk = 26)
public class AndroidPlatformTest {
  private final Context context = RuntimeEnvironment.getApplication();
  private final EdgeConfig config = AndroidPlatform.config(context).documents("note");
  private final File file = new File(config.folder(), "edge.db");

  @Test
  public void all_types_and_telemetry_survive_a_restart_under_a_key() {
    assertThat(SampleApp.run(config))
        .contains("\"cups\":2", "\"secret\":[0", "ada", "hello", "21.5");
  }

  @Test
  public void a_row_larger_than_the_cursor_window_is_read_and_encrypted() throws IOException {
    String text = "語".repeat(1_000_000);
    try (EdgeClient phone = SampleApp.offline(config)) {
      phone.document("note", "n").patch(Map.of("text", text, "title", "top secret"));
    }
    try (SqlDatabase database = new AndroidDatabase(file)) {
      assertThatThrownBy(() -> database.value("SELECT command FROM pending"))
          .as("the window is real")
          .isNotNull();
    }
    try (EdgeClient phone = SampleApp.offline(config.storageKey(AesGcm.newKey()))) {
      assertThat(
              phone.document("note", "n").view().value().at("/fields/text").asText().equals(text))
          .isTrue();
    }
    assertThat(Files.readString(file.toPath(), ISO_8859_1).contains("top secret")).isFalse();
  }

  @Test
  public void a_damaged_file_is_kept_and_its_writes_are_rescued() throws IOException {
    try (EdgeClient phone = SampleApp.offline(config)) {
      for (int i = 0; i < 100; i++) {
        phone.document("note", "n").set("text", "<" + i + ">" + "x".repeat(300));
      }
    }
    byte[] bytes = Files.readAllBytes(file.toPath());
    int page = new String(bytes, ISO_8859_1).indexOf("<50>") & -4096;
    Arrays.fill(bytes, page, page + 4096, (byte) 0);
    assertThat(damageOf(bytes).writes()).isBetween(85, 99);
    Arrays.fill(bytes, (byte) 7);
    assertThat(damageOf(bytes).file()).hasBinaryContent(bytes);
  }

  private Damage damageOf(byte[] database) throws IOException {
    Files.write(file.toPath(), database);
    try (EdgeClient phone = SampleApp.offline(config)) {
      return phone.damage().orElseThrow();
    }
  }

  @Test
  public void a_second_client_is_kept_out() {
    try (EdgeClient phone = SampleApp.offline(config)) {
      assertThatThrownBy(() -> SampleApp.offline(config))
          .hasMessageContaining("in use by another process");
      assertThat(phone.document("note", "n").set("a", 1).number()).isEqualTo(1);
    }
  }

  @Test
  public void a_full_disk_refuses_a_write_and_later_ones_go_on() {
    List<SqlDatabase> opened = new ArrayList<>();
    Platform watched =
        path -> {
          opened.add(new AndroidDatabase(path));
          return opened.get(0);
        };
    try (EdgeClient phone = SampleApp.offline(config.platform(watched))) {
      EdgeDocument note = phone.document("note", "n");
      assertThat(opened.get(0).value("PRAGMA journal_mode")).isEqualTo("wal");
      opened.get(0).value("PRAGMA max_page_count = 1");
      assertThatThrownBy(() -> note.set("a", "x".repeat(50_000)))
          .isInstanceOf(StorageFullException.class);
      opened.get(0).value("PRAGMA max_page_count = 1000");
      note.set("a", "x".repeat(50_000));
      assertThat(note.view().pending()).isEqualTo(1);
    }
  }

  @Test
  public void each_change_of_the_network_is_told_once() {
    List<Object> told = new ArrayList<>();
    AndroidNetwork watcher = new AndroidNetwork(context, told::add, () -> told.add("lost"));
    ShadowConnectivityManager system =
        Shadow.extract(context.getSystemService(ConnectivityManager.class));
    ConnectivityManager.NetworkCallback callback = system.getNetworkCallbacks().iterator().next();
    Network wifi = ShadowNetwork.newInstance(1);
    Network mobile = ShadowNetwork.newInstance(2);
    callback.onCapabilitiesChanged(wifi, upstream(50_000));
    callback.onCapabilitiesChanged(wifi, upstream(40_000));
    callback.onCapabilitiesChanged(mobile, upstream(60));
    callback.onLost(wifi);
    system.setRestrictBackgroundStatus(ConnectivityManager.RESTRICT_BACKGROUND_STATUS_ENABLED);
    callback.onCapabilitiesChanged(mobile, upstream(50_000));
    callback.onLost(mobile);
    watcher.close();
    assertThat(told)
        .containsExactly(
            NetworkQuality.GOOD, "lost", NetworkQuality.POOR, NetworkQuality.LIMITED, "lost");
    assertThat(system.getNetworkCallbacks()).isEmpty();
  }

  private static NetworkCapabilities upstream(int kbps) {
    NetworkCapabilities capabilities = ShadowNetworkCapabilities.newInstance();
    capabilities.setLinkUpstreamBandwidthKbps(kbps);
    return capabilities;
  }
}
