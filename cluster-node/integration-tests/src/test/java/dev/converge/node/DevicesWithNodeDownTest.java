package dev.converge.node;

import static dev.converge.node.sync.TestDevice.patch;
import static dev.converge.node.testing.Requests.HTTP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.Verdict.Is;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.node.access.RuledDevice;
import dev.converge.node.access.RuledRegion;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.region.TestRegion;
import dev.converge.node.sync.TestDevice;
import dev.converge.node.sync.TestDevices;
import dev.converge.node.sync.TestDevices.Language;
import dev.converge.replica.Partition;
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

/**
 * Both clients, with writes that a gateway can neither accept nor refuse while a node is
 * unreachable.
 */
@Tag("integration")
class DevicesWithNodeDownTest {
  private static final List<String> TYPES = List.of("member", "job", "task");

  /** More than one upload. */
  private static final int ORPHANS = 510;

  @TempDir Path folder;

  @Test
  void unrelatedWritesContinueAtANode() throws Exception {
    try (RuledNode node = new RuledNode(folder, RuledRegion.TASKS)) {
      ConvergeNode peer = node.startPeer(folder, "peer");
      try {
        check(node.url(), node.writer("ann"), peer, "ruled");
      } finally {
        peer.stop();
      }
    }
  }

  @Test
  void unrelatedWritesContinueAtAWorker() throws Exception {
    try (RuledRegion eu = new RuledRegion(folder, "eu");
        RuledRegion us = new RuledRegion(folder, "us")) {
      TestRegion.connect(eu.workers, us.workers);
      us.workers.launch(1);
      eu.workers.start(1, 2).awaitBalanced();
      us.workers.awaitBalanced();
      int gateway = 3 - eu.workers.hostOf(eu.workers.layout().partitionOf("JAVA/old"));
      check(eu.workers.http(gateway).toString(), eu.tokenOf("ann"), us.workers.node(1), "eu");
    }
  }

  @Test
  void aWriteThatOnlyASuspendedNodeHasIsNotRefused() throws Exception {
    // With several partitions, a node returns without a restart.
    String settings =
        "converge { replicas.suspend-after = 10s, database.durability = power, partitions.count = 2 }\n";
    List<ConvergeNode> peers = new ArrayList<>();
    try (RuledNode node = new RuledNode(folder, settings)) {
      peers.add(node.startPeer(folder, "second"));
      peers.add(node.startPeer(folder, "third"));
      Partition partition = node.node().partitions().of("j");
      Suspensions.awaitConsent(node.node());
      peers.forEach(Suspensions::awaitConsent);
      ConvergeNode third = peers.get(1);
      third.faults().cut(Set.of("ruled", "second"));
      RuledDevice device = new RuledDevice("phone", route(folder.resolve("third.conf")), "job");
      device.hello();
      WriteItem write = device.item("cart", "j", "{'command':'add','item':'tea','quantity':1}");
      assertThat(device.write(write, device.patch("job", "j", "'team':'t'")))
          .extracting(Verdict::is)
          .containsOnly(Is.APPLIED);
      long tried = System.currentTimeMillis();
      device.sync();
      WriteItem onTail = device.patch("job", "j", "'title':'edited'");

      device.moveTo(route(folder.resolve("node.conf")));
      device.write(device.item("cart", "j", "{'command':'add','item':'milk','quantity':1}"));
      assertThat(
              node.send(
                      RuledNode.OPERATOR,
                      "POST",
                      "/v1/entities/cart/j",
                      "{\"command\":\"checkout\"}")
                  .statusCode())
          .isEqualTo(200);
      await()
          .atMost(RuledNode.LIMIT)
          .until(() -> partition.entities().finalTime().millis() > tried + 1);
      assertThat(partition.completeMillis()).isZero();
      assertThat(
              device.send(write.withTried(tried), onTail, device.patch("job", "k", "'team':'t'")))
          .extracting(Verdict::rule)
          .containsExactly(Verdict.HELD, Verdict.HELD, null);

      third.faults().heal();
      assertThat(device.write(write.withTried(tried), onTail))
          .extracting(Verdict::is)
          .containsExactly(Is.CONFLICT, Is.APPLIED);
      await().atMost(RuledNode.LIMIT).until(() -> partition.completeMillis() > tried);
    } finally {
      peers.forEach(ConvergeNode::stop);
    }
  }

  @Test
  void aResentWriteIsRefusedOnceTheAbsentNodeIsReleased() throws Exception {
    List<ConvergeNode> peers = new ArrayList<>();
    try (RuledNode node =
        new RuledNode(
            folder,
            "converge { partitions.count = 2, replicas { suspend-after = 10s, release-after = 10s } }\n")) {
      peers.add(node.startPeer(folder, "second"));
      peers.add(node.startPeer(folder, "third"));
      Partition partition = node.node().partitions().of("j");
      Suspensions.awaitConsent(node.node());
      peers.forEach(Suspensions::awaitConsent);
      peers.get(1).faults().cut(Set.of("ruled", "second"));
      RuledDevice device = new RuledDevice("phone", route(folder.resolve("node.conf")), "job");
      device.hello();
      String add = "{'command':'add','item':'tea','quantity':1}";
      device.write(device.item("cart", "j", add));
      assertThat(
              node.send(
                      RuledNode.OPERATOR,
                      "POST",
                      "/v1/entities/cart/j",
                      "{\"command\":\"checkout\"}")
                  .statusCode())
          .isEqualTo(200);
      WriteItem late = device.item("cart", "j", add).withTried(System.currentTimeMillis());
      assertThat(device.send(late)).extracting(Verdict::rule).containsExactly(Verdict.HELD);
      await().atMost(RuledNode.LIMIT).until(() -> partition.completeMillis() > late.tried());
      assertThat(device.write(late)).extracting(Verdict::is).containsExactly(Is.REFUSED);
    } finally {
      peers.forEach(ConvergeNode::stop);
    }
  }

  private static RuledDevice.Route route(Path config) throws Exception {
    URI sync =
        URI.create(
            "http://127.0.0.1:" + ConfigLoader.load(config).node().http().port() + "/v1/sync");
    return (body, headers) -> {
      var request =
          HttpRequest.newBuilder(sync)
              .headers(
                  "Authorization",
                  "Bearer " + RuledNode.OPERATOR,
                  "Content-Type",
                  "application/json")
              .POST(BodyPublishers.ofString(body));
      return HTTP.send(
          (headers.length == 0 ? request : request.headers(headers)).build(),
          BodyHandlers.ofString());
    };
  }

  private void check(String gateway, String token, ConvergeNode peer, String name) {
    try (TestDevices all = new TestDevices(folder, gateway);
        TestDevice operator = all.open(Language.JAVA, RuledNode.OPERATOR, TYPES);
        TestDevice java = all.open(Language.JAVA, token, TYPES);
        TestDevice script = all.open(Language.JAVASCRIPT, token, TYPES)) {
      operator.write("member", "ann", patch("'user':'ann','team':'t'"));
      operator.sync();
      peer.faults().cut(Set.of(name));
      List<Runnable> afterwards =
          List.of(write(java, operator, "JAVA/"), write(script, operator, "JS/"));
      peer.faults().heal();
      afterwards.forEach(Runnable::run);
    }
  }

  /** Returns the checks for the time after the node's return. */
  private static Runnable write(TestDevice device, TestDevice operator, String prefix) {
    String old = prefix + "old";
    operator.write("job", old, patch("'team':'t'"));
    operator.write("job", prefix + "other", patch("'team':'t'"));
    operator.sync();
    device.want("job", prefix);
    device.sync();
    device.pause();
    for (int i = 0; i < ORPHANS; i++) {
      device.write("task", prefix + i, patch("'job':'" + old + "'"));
    }
    operator.write("job", old, TestDevice.DELETE);
    operator.sync();
    device.restart();

    device.write("task", prefix + 0, patch("'done':true"));
    int related = device.write("job", old, patch("'title':'edited'"));
    List<Integer> unrelated =
        List.of(
            device.write("job", prefix + "new", patch("'team':'t'")),
            device.write("task", prefix + "child", patch("'job':'" + prefix + "new'")),
            device.prepend(prefix + "new", "text"),
            device.write("job", prefix + "other", patch("'title':'edited'")));
    await()
        .atMost(RuledNode.LIMIT)
        .pollInSameThread()
        .ignoreExceptions()
        .untilAsserted(() -> {
          assertThat(device.trySync()).contains("waiting for all other nodes");
          unrelated.forEach(write -> assertThat(device.verdict(write)).hasToString("applied"));
          assertThat(device.waiting())
              .hasSize(ORPHANS + 1)
              .last()
              .asString()
              .startsWith(old + ": an earlier write");
        });
    assertThat(device.tryDrop(0)).contains("waiting for all other nodes");
    device.pause();
    return () -> {
      device.sync();
      assertThat(device.verdict(0)).hasToString("refused not-allowed");
      assertThat(device.verdict(related).rank()).isGreaterThan(device.verdict(ORPHANS - 1).rank());
      assertThat(device.waiting()).isEmpty();
      assertThat(device.tryDrop(0)).isEmpty();
    };
  }
}
