package dev.converge.node.lifecycle;

import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeEntity;
import dev.converge.edge.client.QueuedWrite;
import dev.converge.edge.client.core.Status;
import dev.converge.node.testing.Requests.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.IntConsumer;

/**
 * Devices and HTTP clients that read, go away, and come back with writes made from what they read.
 */
final class OfflineAuthors {
  /** Records an acknowledged write. */
  interface Acknowledgements {
    void add(int node, String entity, JsonNode command, BitSet seen);
  }

  private record Absence(long until, IntConsumer comeBack) {}

  private record Made(long number, String entity, JsonNode command) {}

  private final ClockedCluster cluster;
  private final TestClock clock;
  private final Oracle oracle;
  private final Workload workload;
  private final Random random;
  private final Acknowledgements acknowledgements;
  private final List<Absence> absences = new ArrayList<>();
  private int devices;
  private int held;
  private int refusedBatches;

  OfflineAuthors(
      ClockedCluster cluster,
      TestClock clock,
      Oracle oracle,
      Workload workload,
      Random random,
      Acknowledgements acknowledgements) {
    this.cluster = cluster;
    this.clock = clock;
    this.oracle = oracle;
    this.workload = workload;
    this.random = random;
    this.acknowledgements = acknowledgements;
  }

  /** Returns how many writes were held for the application. */
  int held() {
    return held;
  }

  String batches() {
    return devices + " offline batches, " + refusedBatches + " refused";
  }

  /** Returns when the next author comes back, or {@link Long#MAX_VALUE}. */
  long nextReturn() {
    return absences.isEmpty() ? Long.MAX_VALUE : absences.get(0).until();
  }

  void returnNext(int node) {
    absences.remove(0).comeBack().accept(node);
    cluster.replicate();
  }

  private void leave(Duration time, IntConsumer comeBack) {
    absences.add(new Absence(clock.wallMillis() + time.toMillis(), comeBack));
    absences.sort(Comparator.comparingLong(Absence::until));
  }

  /** An HTTP client reads an entity, and later sends a command with the context of that read. */
  void clientLeaves(int node, Duration time) {
    BitSet seen = oracle.everything();
    String entity = workload.pick(workload.writable(Workload.SHARED, seen));
    String context = cluster.read(node, entity).expect(200).context();
    JsonNode command = workload.command(entity, 0);
    leave(
        time,
        at -> {
          Response response = cluster.write(at, entity, command, context);
          if (oracle.isErased(entity)) {
            response.expect(410);
          } else if (response.body().path("type").asText().equals("/problems/stale-context")) {
            noteHeld(entity, seen);
          } else {
            response.expect(200);
            acknowledgements.add(at, entity, command, seen);
          }
        });
  }

  /** A device syncs, goes offline, makes single writes and a batch, and is switched off. */
  void deviceLeaves(int node, Duration time) {
    String name = "device-" + ++devices;
    BitSet seen = oracle.everything();
    List<Made> made = new ArrayList<>();
    List<Made> batch = new ArrayList<>();
    try (EdgeClient device = cluster.device(name, node)) {
      awaitCurrent(device);
      device.pause();
      List<String> entities = workload.writable(Workload.SHARED, seen);
      for (int i = 0; i < 6; i++) {
        String entity = workload.pick(entities);
        JsonNode command = workload.command(entity, 0);
        if (command.path("command").asText().equals("delete")) {
          entities.remove(entity);
        }
        made.add(new Made(open(device, entity).write(command).number(), entity, command));
      }
      device.batch(writer -> {
        for (String entity : workload.related(entities)) {
          JsonNode command = workload.addition(entity, 0);
          batch.add(new Made(open(writer, entity).write(command).number(), entity, command));
        }
      });
    }
    leave(time, at -> deviceReturns(name, at, made, batch, seen));
  }

  private void deviceReturns(
      String name, int node, List<Made> made, List<Made> batch, BitSet seen) {
    clock.advance(Duration.ofMillis(1));
    try (EdgeClient device = cluster.device(name, node)) {
      List<Made> waiting = new ArrayList<>();
      for (Made write : made) {
        QueuedWrite outcome = outcome(device, write);
        if (oracle.isErased(write.entity())) {
          assertThat(outcome.rule()).isEqualTo("erased");
        } else if (outcome.status() == Status.REFUSED) {
          assertThat(outcome.rule()).as("%s", outcome).isEqualTo("stale-context");
          noteHeld(write.entity(), seen);
          waiting.add(write);
        } else {
          acknowledgements.add(node, write.entity(), write.command(), seen);
        }
      }
      boolean isBatchApplied = judge(device, node, batch, seen);
      awaitCurrent(device);
      for (Made write : waiting) {
        if (random.nextBoolean() || oracle.isDeleted(write.entity(), oracle.everything())) {
          device.queue().drop(write.number());
        } else {
          device.queue().again(write.number());
          assertThat(outcome(device, write).status().isLeft()).as("%s", write).isFalse();
          acknowledgements.add(node, write.entity(), write.command(), oracle.everything());
          awaitCurrent(device);
        }
      }
      if (!isBatchApplied) {
        repeatOrDrop(device, node, batch);
      }
    }
  }

  /**
   * Returns whether a batch was applied. Otherwise one part is at fault, and none has an effect.
   */
  private boolean judge(EdgeClient device, int node, List<Made> batch, BitSet seen) {
    List<QueuedWrite> parts = batch.stream().map(part -> outcome(device, part)).toList();
    if (parts.stream().noneMatch(part -> part.status().isLeft())) {
      assertThat(batch).noneMatch(part -> oracle.isErased(part.entity()));
      batch.forEach(part -> acknowledgements.add(node, part.entity(), part.command(), seen));
      return true;
    }
    assertThat(parts).allMatch(part -> part.status() == Status.REFUSED);
    List<QueuedWrite> culprits = parts.stream().filter(it -> !"batch".equals(it.rule())).toList();
    assertThat(culprits).as("the parts at fault among %s", parts).isNotEmpty();
    for (QueuedWrite culprit : culprits) {
      String entity = culprit.type() + "/" + culprit.id();
      assertThat(culprit.rule()).isEqualTo(oracle.isErased(entity) ? "erased" : "stale-context");
      if (!oracle.isErased(entity)) {
        noteHeld(entity, seen);
      }
    }
    refusedBatches++;
    return false;
  }

  private void repeatOrDrop(EdgeClient device, int node, List<Made> batch) {
    List<String> entities = batch.stream().map(Made::entity).toList();
    if (workload.writable(entities, oracle.everything()).equals(entities)) {
      device.queue().again(batch.get(0).number());
      assertThat(judge(device, node, batch, oracle.everything())).as("%s", batch).isTrue();
    } else {
      device.queue().drop(batch.get(0).number());
    }
    awaitCurrent(device);
  }

  private void noteHeld(String entity, BitSet seen) {
    assertThat(oracle.mayHold(entity, seen, clock.wallMillis()))
        .as("a write to %s was held, although it could be merged", entity)
        .isTrue();
    held++;
  }

  private QueuedWrite outcome(EdgeClient device, Made write) {
    QueuedWrite[] found = new QueuedWrite[1];
    await("the verdict on " + write)
        .untilAsserted(() -> {
          device.sync().join();
          found[0] =
              device.queue().all().stream()
                  .filter(it -> it.number() == write.number())
                  .findFirst()
                  .orElseThrow();
          if (found[0].status() == Status.SENDING) {
            cluster.passBatchDeadline();
          }
          assertThat(found[0].status()).as("%s", found[0]).isNotIn(Status.PENDING, Status.SENDING);
        });
    return Objects.requireNonNull(found[0]);
  }

  /** Waits until the device shows what the oracle says, and has nothing left to send. */
  private void awaitCurrent(EdgeClient device) {
    List<String> entities = Workload.SHARED.stream().filter(it -> !oracle.isErased(it)).toList();
    entities.forEach(entity -> open(device, entity));
    await(device.device() + " shows the oracle's states")
        .untilAsserted(() -> {
          assertThat(device.sync().join().error()).isNull();
          for (String entity : entities) {
            var view = open(device, entity).view();
            assertThat(view.pending()).as("pending writes to %s", entity).isZero();
            assertThat(ClockedCluster.json("%s", view.value()))
                .as("%s at %s", entity, device.device())
                .isEqualTo(oracle.state(entity, 0));
          }
        });
    entities.forEach(entity -> cluster.acknowledge(open(device, entity).token()));
  }

  private static EdgeEntity open(EdgeClient device, String entity) {
    String[] name = entity.split("/", 2);
    return device.entity(name[0], name[1]);
  }
}
