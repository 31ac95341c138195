package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.client.EdgeClient;
import dev.converge.multinode.suite.JsonHttp;
import java.nio.file.Path;

/** A device that queues increments, and is refused by its gateway. It also runs on release 4. */
public final class QueuedWrites {
  private static final int WRITES = 5;

  private QueuedWrites() {}

  /** Takes the gateway's address and a folder, and prints the refusal. */
  public static void main(String[] args) {
    System.out.println(queueUntilRefused(args[0], Path.of(args[1])));
  }

  /** Returns the problem with which the device has stopped. */
  static String queueUntilRefused(String gateway, Path folder) {
    try (EdgeClient till = open(gateway, folder)) {
      till.pause();
      for (int i = 0; i < WRITES; i++) {
        till.document("profile", "till").increment("sales", 1);
      }
      till.resume();
      DeviceTour.await("the device stops", () -> till.stopped().isPresent());
      assertThat(till.queue().unsent()).hasSize(WRITES);
      return till.stopped().orElseThrow().toString();
    }
  }

  /** Opens the device's data, and expects each write once at the gateway. */
  static void assertEachTakesEffectOnce(String gateway, Path folder) {
    JsonHttp http = new JsonHttp(gateway);
    String till = Features.path("profile", "till");
    assertThat(http.get(till + "/history").body().path("events")).isEmpty();
    for (int start = 0; start < 2; start++) {
      try (EdgeClient device = open(gateway, folder)) {
        assertThat(device.sync().join().error()).isNull();
        assertThat(device.queue().unsent()).isEmpty();
        assertThat(device.queue().refused()).isEmpty();
      }
      assertThat(http.get(till).body().at("/state/fields/sales").asInt()).isEqualTo(WRITES);
    }
  }

  private static EdgeClient open(String gateway, Path folder) {
    return EdgeClient.open(DeviceTour.config(gateway, folder, "till"));
  }
}
