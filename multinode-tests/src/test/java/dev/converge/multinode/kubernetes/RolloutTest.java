package dev.converge.multinode.kubernetes;

import static dev.converge.multinode.kubernetes.StatefulSet.patiently;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** The everyday operations on the shipped StatefulSet, under load. */
@Tag("integration")
@Timeout(1200)
class RolloutTest {
  /** The time for which a cluster's name server keeps a record by default. */
  private static final Duration LATE = Duration.ofSeconds(30);

  /** Longer than a rollout, so that a starting pod and its peers all have stale names. */
  private static final Duration NEVER = Duration.ofHours(1);

  @TempDir Path directory;
  private StatefulSet set;

  @BeforeEach
  void install() throws Exception {
    set = new StatefulSet(directory);
  }

  @AfterEach
  void uninstall() throws Exception {
    if (set != null) {
      set.close();
    }
  }

  @Test
  void theManifestsPassTheProductionCheckInAPod() throws Exception {
    Manifests manifests = set.manifests();
    Process check =
        manifests
            .inPod(
                "converge-0",
                set.network().newAddress(),
                set.volume(0),
                "config",
                "--check",
                manifests.configFile(),
                "--production")
            .start();

    assertThat(check.getInputStream())
        .asString(UTF_8)
        .contains("is valid: converge-0", "has the settings for production")
        .doesNotContain("Warning");
    assertThat(check.waitFor()).isZero();
  }

  @Test
  void threeRolloutsWithChangingAddressesAndStaleNamesAreUneventful() throws Throwable {
    isUneventful(() -> {
      set.rollOut(3, false, LATE);
      set.rollOut(3, true, LATE);
      set.rollOut(3, false, NEVER);
    });
  }

  /** Follows docs/install.md. Each change of the peers replaces the pods that have the old list. */
  @Test
  void scalingFromThreeToFiveAndBackIsUneventful() throws Throwable {
    isUneventful(() -> {
      set.manifests().listPeers(5);
      set.scaleUp(5, LATE);
      set.rollOut(3, false, LATE);
      assertThat(set.pod(0).get("/v1/replicas").body().path("members")).hasSize(5);

      set.scaleDown(3);
      set.manifests().operate(set.pod(0), "retire", "converge-3", "converge-4");
      set.manifests().listPeers(3);
      set.rollOut(3, true, LATE);
    });
  }

  private void isUneventful(Executable operations) throws Throwable {
    set.scaleUp(3, Duration.ZERO);
    for (Pod pod : set.pods()) {
      pod.increment("first", "?write=final&timeout=15s").expectSuccess();
    }
    ServiceLoad load = new ServiceLoad();
    ServiceLoad.Result result;
    try {
      set.onStart(load::add);
      operations.execute();
    } finally {
      result = load.stop();
      System.out.println(result);
    }

    assertThat(result.failures()).isEmpty();
    assertThat(result.longestPause())
        .as("the pause until %s", result.pauseEnd())
        .isLessThanOrEqualTo(Duration.ofSeconds(3));
    for (Pod pod : set.pods()) {
      patiently(pod + " has each write once")
          .untilAsserted(() ->
              assertThat(
                      pod.get("/v1/entities/counter/" + ServiceLoad.COUNTER)
                          .body()
                          .at("/state/value")
                          .asInt())
                  .isEqualTo(result.acknowledged()));
      pod.increment("last", "?write=final&timeout=15s").expectSuccess();
      assertThat(pod.get("/v1/replicas").body().path("members")).hasSize(3);
    }
    for (Pod pod : set.history()) {
      assertThat(pod.log())
          .as("the log of %s", pod)
          .containsOnlyOnce(pod.name() + " is ready")
          .doesNotContain("copies the journal", "is restarting", "names must be unique");
    }
  }
}
