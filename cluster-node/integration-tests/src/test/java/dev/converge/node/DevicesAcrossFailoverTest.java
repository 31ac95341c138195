package dev.converge.node;

import static dev.converge.node.sync.TestDevice.patch;
import static dev.converge.node.testing.Requests.HTTP;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.Verdict.Is;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.node.access.RuledDevice;
import dev.converge.node.access.RuledRegion;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.device.ThinLink;
import dev.converge.node.sync.TestDevice;
import dev.converge.node.sync.TestDevices;
import dev.converge.node.sync.TestDevices.Language;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Devices that move between an isolated node and the others, before and during its suspension. */
@Tag("integration")
class DevicesAcrossFailoverTest {
  /** With several partitions, a node returns without a restart. */
  private static final String SETTINGS =
      RuledRegion.TASKS
          + "converge { replicas.suspend-after = 10s, database.durability = power, partitions.count = 2 }\n";

  @TempDir Path folder;
  private String token;

  @Test
  void aGatewayThatLagsWaitsAndOnlyATailWithABatchResets() throws Exception {
    List<ConvergeNode> peers = new ArrayList<>();
    try (RuledNode node = new RuledNode(folder, SETTINGS)) {
      peers.add(node.startPeer(folder, "second"));
      peers.add(node.startPeer(folder, "third"));
      try (ThinLink link = new ThinLink(port("third"));
          TestDevices clients = new TestDevices(folder, link.url())) {
        check(node, peers.get(1), link, clients);
      }
    } finally {
      peers.forEach(ConvergeNode::stop);
    }
  }

  private void check(RuledNode node, ConvergeNode third, ThinLink link, TestDevices clients)
      throws Exception {
    var replicas = node.node().partitions().of("k/j").replicas();
    Suspensions.awaitConsent(replicas);
    token = node.member("ann", "t", "write");
    node.put(RuledNode.OPERATOR, "job/k%2Fold", "'team':'t'");
    RuledDevice plain = device("plain", "third");
    RuledDevice batched = device("batched", "third");
    RuledDevice teammate = device("teammate", "node");
    try (TestDevice java = clients.open(Language.JAVA, token, List.of("job", "task"));
        TestDevice script = clients.open(Language.JAVASCRIPT, token, List.of("job", "task"))) {
      List.of(plain, batched, teammate).forEach(it -> it.awaitKeys("job|k/old"));
      List.of(java, script).forEach(TestDevice::sync);
      third.faults().cut(Set.of("ruled", "second"));

      // Its own parent, which a released client resends only after the child.
      plain.write(plain.patch("job", "k/own", "'team':'t'"));
      WriteItem child = plain.patch("task", "k/child", "'job':'k/own'");
      WriteItem[] children =
          RuledDevice.batch(
              plain.patch("task", "k/a", "'job':'k/old'"),
              plain.patch("task", "k/b", "'job':'k/own'"));
      WriteItem forbidden = plain.patch("job", "k/foreign", "'team':'other'");
      int javaChild = writeParentAndChild(java, "k/java");
      int scriptChild = writeParentAndChild(script, "k/script");
      batched.write(
          RuledDevice.batch(
              batched.patch("job", "k/x", "'team':'t'"),
              batched.patch("job", "k/y", "'team':'t'")));

      // A parent that a majority has, at the isolated node.
      node.put(RuledNode.OPERATOR, "job/k%2Fshared", "'team':'t'");
      teammate.awaitKeys("job|k/old", "job|k/shared");
      WriteItem toShared = teammate.patch("task", "k/late", "'job':'k/shared'");
      teammate.moveTo(route("third"));
      assertWaits(teammate, toShared);

      plain.moveTo(route("node"));
      assertWaits(plain, child);
      assertWaits(plain, children);
      link.moveTo(port("node"));
      List.of(java, script).forEach(TestDevice::sync);
      assertThat(List.of(java.verdict(javaChild), script.verdict(scriptChild)))
          .extracting(TestDevice.Verdict::toString)
          .containsOnly("applied");

      await().atMost(RuledNode.LIMIT).until(replicas::hasPendingTail);
      for (int session = 0; session < 3; session++) {
        plain.hello();
        assertWaits(plain, child);
        assertWaits(plain, forbidden);
        batched.moveTo(route("node"));
        batched.poll(0);
      }
      assertThat(plain.heard).noneMatch(Frame.Reset.class::isInstance);
      assertThat(batched.heard).filteredOn(Frame.Reset.class::isInstance).hasSize(1);

      third.faults().heal();
      assertThat(plain.write(child, forbidden))
          .extracting(Verdict::is)
          .containsExactly(Is.APPLIED, Is.REFUSED);
      assertThat(plain.write(children)).extracting(Verdict::is).containsOnly(Is.APPLIED);
      teammate.moveTo(route("node"));
      assertThat(teammate.write(toShared)).extracting(Verdict::is).containsOnly(Is.APPLIED);
      plain.hello();
      plain.sync();
      assertThat(plain.heard).noneMatch(Frame.Reset.class::isInstance);
    }
  }

  /** Returns the number of the child, which is written offline. */
  private static int writeParentAndChild(TestDevice device, String id) {
    device.write("job", id, patch("'team':'t'"));
    device.sync();
    device.pause();
    return device.write("task", id, patch("'job':'" + id + "'"));
  }

  private static void assertWaits(RuledDevice device, WriteItem... items) throws Exception {
    assertThat(device.send(items)).extracting(Verdict::is).containsOnly(Is.WAIT);
  }

  private RuledDevice device(String name, String node) throws Exception {
    RuledDevice device = new RuledDevice(name, route(node), "job");
    await()
        .atMost(RuledNode.LIMIT)
        .ignoreExceptions()
        .pollInSameThread()
        .until(() -> device.hello() instanceof Frame.Welcome);
    return device;
  }

  private int port(String node) throws Exception {
    return ConfigLoader.load(folder.resolve(node + ".conf")).node().http().port();
  }

  private RuledDevice.Route route(String node) throws Exception {
    URI sync = URI.create("http://127.0.0.1:" + port(node) + "/v1/sync");
    return (body, headers) -> {
      var request =
          HttpRequest.newBuilder(sync)
              .headers("Authorization", "Bearer " + token, "Content-Type", "application/json")
              .POST(BodyPublishers.ofString(body, UTF_8));
      return HTTP.send(
          (headers.length == 0 ? request : request.headers(headers)).build(),
          BodyHandlers.ofString());
    };
  }
}
