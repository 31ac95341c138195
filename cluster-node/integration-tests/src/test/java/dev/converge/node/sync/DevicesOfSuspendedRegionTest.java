package dev.converge.node.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.Verdict.Is;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.node.RuledNode;
import dev.converge.node.Suspensions;
import dev.converge.node.access.RuledDevice;
import dev.converge.node.access.RuledRegion;
import dev.converge.node.region.TestRegion;
import dev.converge.pekko.SessionToken;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Devices that have seen the tail of a suspended region, at a worker of another one. */
@Tag("integration")
class DevicesOfSuspendedRegionTest {
  @TempDir Path folder;

  @Test
  void writesWaitForTheTailAndOnlyOneWithABatchResets() throws Exception {
    try (RuledRegion eu = new RuledRegion(folder, "eu");
        RuledRegion us = new RuledRegion(folder, "us");
        RuledRegion ap = new RuledRegion(folder, "ap")) {
      List.of(eu, us, ap)
          .forEach(it -> it.workers.settings("converge.replicas.suspend-after = 10s"));
      TestRegion.connect(eu.workers, us.workers, ap.workers);
      TestRegion.found(eu.workers, us.workers, ap.workers);
      var replicas = eu.workers.partitions(1).of("k/j").replicas();
      var isolated = ap.workers.partitions(1).of("k/j").replicas();
      Suspensions.awaitConsent(replicas);
      Suspensions.awaitConsent(isolated);
      ap.invite("ann", "t", ap.workers.layout().partitionOf("k/j"));
      ap.assign("k%2Fold", "t");
      eu.device("witness", 1, eu.tokenOf("ann")).awaitKeys("job|k/old");
      RuledDevice plain = device("plain", ap);
      RuledDevice batched = device("batched", ap);
      // A batch that all regions have is no reason for a reset.
      var earlier = batched.write(batch(batched, "k/earlier")).get(1);
      var rows = SessionToken.parse(earlier.place()).positions();
      await().atMost(RuledNode.LIMIT).until(() -> isolated.frontier().stable().covers(rows));
      ap.workers.node(1).faults().cut(Set.of("eu", "us"));

      plain.write(plain.patch("job", "k/own", "'team':'t'"));
      WriteItem child = plain.patch("task", "k/child", "'job':'k/own'");
      batched.write(batch(batched, "k/cut"));
      await().atMost(RuledNode.LIMIT).until(replicas::hasPendingTail);
      for (int session = 0; session < 3; session++) {
        plain.moveTo(eu.at(1, eu.tokenOf("ann")));
        assertThat(plain.heard).noneMatch(Frame.Reset.class::isInstance);
        assertThat(plain.send(child)).extracting(Verdict::is).containsOnly(Is.WAIT);
        batched.moveTo(eu.at(1, eu.tokenOf("ann")));
        batched.poll(0);
      }
      assertThat(batched.heard).filteredOn(Frame.Reset.class::isInstance).hasSize(1);

      ap.workers.node(1).faults().heal();
      assertThat(plain.write(child)).extracting(Verdict::is).containsOnly(Is.APPLIED);
      assertThat(plain.heard).noneMatch(Frame.Reset.class::isInstance);
    }
  }

  private static WriteItem[] batch(RuledDevice device, String prefix) {
    return RuledDevice.batch(
        device.patch("job", prefix + 1, "'team':'t'"),
        device.patch("job", prefix + 2, "'team':'t'"));
  }

  private static RuledDevice device(String name, RuledRegion region) throws Exception {
    RuledDevice device = new RuledDevice(name, region.at(1, region.tokenOf("ann")), "job");
    await()
        .atMost(RuledNode.LIMIT)
        .pollInSameThread()
        .until(() -> device.hello() instanceof Frame.Welcome);
    device.awaitKeys("job|k/old");
    return device;
  }
}
