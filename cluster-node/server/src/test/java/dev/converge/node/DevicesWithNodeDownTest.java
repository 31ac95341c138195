package dev.converge.node;

import static dev.converge.node.TestDevice.patch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.converge.node.TestDevices.Language;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.region.TestRegion;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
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
      ConvergeNode peer = node.startPeer(folder, FreePorts.row(2, new Random()));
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
        .untilAsserted(
            () -> {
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
