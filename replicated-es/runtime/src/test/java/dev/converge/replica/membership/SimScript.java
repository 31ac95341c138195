package dev.converge.replica.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.VersionVector;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The steps of scripted histories in the membership simulation. */
abstract class SimScript {
  SimWorld world;
  SimFaults faults;
  int writes;

  void form(SimWorld in, int size, Consumer<SimNode> settings) {
    world = in;
    faults = new SimFaults(world, false, size);
    faults.inUse().forEach(settings);
    world.calm();
    faults.inUse().forEach(SimNode::start);
    pass(1_500);
    await("all accept writes", () -> faults.inUse().stream().allMatch(it -> isBack(it.name())));
  }

  /** Forms a converged cluster without faults, which suspends a member after a silence. */
  void form(int size, Duration suspendAfter) {
    form(
        new SimWorld(1, SimFault.NONE),
        size,
        node -> {
          node.suspendAfter(suspendAfter);
        });
    SimRun.converge(world, faults);
  }

  long now() {
    return world.now() / SimWorld.MS;
  }

  void pass(long millis) {
    world.runUntil(now() + millis);
  }

  boolean happens(BooleanSupplier condition) {
    for (long end = now() + 15_000; !condition.getAsBoolean() && now() < end; ) {
      pass(1);
    }
    return condition.getAsBoolean();
  }

  void await(String what, BooleanSupplier condition) {
    assertThat(happens(condition))
        .as(() -> what + "\n" + String.join("\n", world.trace()))
        .isTrue();
  }

  Replicas replicas(String name) {
    return world.node(name).process().replicas();
  }

  List<String> notes(String name) {
    var status = replicas(name).status().toCompletableFuture();
    await("the status", status::isDone);
    return status.join().notes();
  }

  boolean isBack(String name) {
    return world.node(name).process() != null
        && replicas(name).refusesWrites() == null
        && replicas(name).activeSet() != null
        && replicas(name).activeSet().contains(world.node(name).disk().id)
        && world.books().latest().contains(world.node(name).disk().id)
        && !world.books().suspended().contains(name);
  }

  /** Writes an event, and returns the token of its session. */
  VersionVector write(String name) {
    int before = world.books().size();
    world.node(name).process().write("note", "write " + writes++);
    await("a write at " + name, () -> world.books().size() > before);
    return world.node(name).disk().held;
  }

  boolean finalizes(String name) {
    long time = world.node(name).wallMillis();
    write(name);
    return happens(() -> replicas(name).frontier().finalTime().millis() >= time);
  }

  void cutOff(String... names) {
    for (String name : names) {
      world.nodes().stream()
          .filter(other -> !List.of(names).contains(other.name()))
          .forEach(other -> world.cut(world.node(name), other));
    }
  }

  void isolate(String... names) {
    cutOff(names);
    await("the suspension", () -> world.books().suspended().equals(List.of(names)));
    pass(100);
  }

  void stop(String name) {
    world.node(name).stop();
    await("the stop", () -> world.node(name).process() == null);
  }

  /** Writes at every node that accepts it, without waiting. */
  void load() {
    for (SimNode node : faults.inUse()) {
      if (node.process() != null) {
        node.process().write("note", "load " + writes++);
      }
    }
  }
}
