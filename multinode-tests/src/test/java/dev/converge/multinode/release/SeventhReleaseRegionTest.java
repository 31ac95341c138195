package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The region of release 7, and a worker of that release. Each test continues with the region of the
 * one before.
 */
@Tag("integration")
class SeventhReleaseRegionTest extends ReleasedRegion {
  /**
   * Which worker calls these depends on who hosts partition 0, leaves, or is first to hear of an
   * event. Only the released worker calls {@code index-states/1} and {@code sync-write/1}.
   */
  private static final Set<String> ONE_WAY =
      Set.of(
          "feed-finality/1",
          "file-offer/1",
          "file-peers/1",
          "file-relay/1",
          "gateway-ask-region/1",
          "index-states/1",
          "leaving/1",
          "rooms-of-region/1",
          "sync-write/1");

  /** These are called only in races, which the tours cannot bring about. */
  private static final Set<String> IN_RACES =
      Set.of(
          "feed-unreachable/1",
          "file-erased/1",
          "groups-has/1",
          "link-forward/1",
          "sync-read-at/1");

  SeventhReleaseRegionTest() {
    super(Release.SEVENTH.part("region"));
  }

  @Test
  @Order(2)
  void recordedRequestsGetTheSameBytes() throws Exception {
    List<WorkerCall> exact = WorkerCall.read(release).stream().filter(WorkerCall::isExact).toList();
    assertThat(exact).isNotEmpty();
    SoftAssertions softly = new SoftAssertions();
    for (WorkerCall call : exact) {
      softly
          .assertThat(call.replay(node))
          .as("%s %s", call.service(), call.request())
          .isEqualTo(call.response());
    }
    softly.assertAll();
  }

  @Test
  @Order(3)
  void aReleasedAndACurrentWorkerCallEachOthersServices() throws Exception {
    MixedRegion.tour(release, workers(), node);

    Set<String> recorded = new TreeSet<>();
    WorkerCall.read(release).forEach(call -> recorded.add(call.service()));
    recorded.removeAll(IN_RACES);
    assertThat(notCalledBy("eu-2", notCalledBy("eu-1", recorded))).as("called by none").isEmpty();
    recorded.removeAll(ONE_WAY);
    assertThat(notCalledBy("eu-1", recorded)).as("not called by the current worker").isEmpty();
    assertThat(notCalledBy("eu-2", recorded)).as("not called by the released worker").isEmpty();
  }

  private static Set<String> notCalledBy(String worker, Set<String> services) {
    Set<String> rest = new TreeSet<>(services);
    CallTap.crossings().stream()
        .filter(crossing -> crossing.caller().equals(worker))
        .forEach(crossing -> rest.remove(crossing.call().service()));
    return rest;
  }
}
