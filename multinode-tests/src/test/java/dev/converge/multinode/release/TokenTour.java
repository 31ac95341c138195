package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.core.Status;
import java.nio.file.Path;
import java.util.Map;

/**
 * A program whose devices are reopened with a rotated token, and then with a wider one. It runs on
 * the jars of a release.
 */
public final class TokenTour {
  private TokenTour() {}

  /** Takes the gateway's address and a folder, and prints where its client comes from. */
  public static void main(String[] args) {
    System.out.println(EdgeClient.class.getProtectionDomain().getCodeSource().getLocation());
    run(DeviceTour.config(args[0], Path.of(args[1]), "socket"));
    run(DeviceTour.config(args[0], Path.of(args[1]), "http").httpOnly());
  }

  private static void run(EdgeConfig config) {
    try (EdgeClient van = EdgeClient.open(config.credential("token-of-van"))) {
      van.want("profile", "c/");
      assertThat(van.sync().join().error()).isNull();
      van.pause();
      van.document("profile", van.newId("b/")).patch(Map.of("n", 1));
    }
    try (EdgeClient van = EdgeClient.open(config.credential("token-of-van-2"))) {
      assertThat(van.sync().join().error()).isNull();
      assertThat(van.queue().all().get(0).status()).isIn(Status.APPLIED, Status.SAFE);
      assertThat(van.entities("profile", "c/")).isEmpty();
    }
    try (EdgeClient van = EdgeClient.open(config.credential("token-of-wide"))) {
      DeviceTour.await("c/1 arrives", () -> !van.entities("profile", "c/").isEmpty());
    }
  }
}
