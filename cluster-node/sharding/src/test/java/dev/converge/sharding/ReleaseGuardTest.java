package dev.converge.sharding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.converge.replica.remote.WorkerProbes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.MemberStatus;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A worker of this release meets one that has the roles of 0.6.0. */
@Tag("integration")
class ReleaseGuardTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private final List<WorkerSystem> started = new ArrayList<>();
  private final List<ActorSystem<Void>> systems = new ArrayList<>();

  @AfterEach
  void stop() {
    started.forEach(WorkerSystem::leave);
  }

  private WorkerSystem start(String name, String role) {
    String roles = "pekko.cluster.roles = [%s%s, %s]".formatted(Directory.ROLE, name, role);
    started.add(TestSystems.start(name, roles, new Services(new InstantHosting()), systems::add));
    return started.getLast();
  }

  private WorkerSystem found(String name, String role) {
    WorkerSystem founder = start(name, role);
    founder.found();
    Cluster cluster = Cluster.get(systems.getLast());
    await().atMost(LIMIT).until(() -> cluster.selfMember().status().equals(MemberStatus.up()));
    return founder;
  }

  @Test
  void aWorkerLeavesARegionOfAnOlderReleaseAndNamesTheRemedy() {
    WorkerSystem old = found("old", WorkerProbes.PROTOCOL_ROLE);
    WorkerSystem current = start("current", WorkerProbes.FORMAT_ROLE);

    current.join(List.of(old.address()));

    assertThat(current.refusal)
        .succeedsWithin(LIMIT)
        .asString()
        .startsWith("the worker old of the region runs 0.6.0 or older; upgrade all workers");
    await().atMost(LIMIT).until(current::hasEnded);
    assertThat(old.isMember()).isTrue();
  }

  @Test
  void aWorkerOfAnOlderReleaseIsRemovedAndACurrentOneStays() {
    WorkerSystem first = found("first", WorkerProbes.FORMAT_ROLE);
    WorkerSystem second = start("second", WorkerProbes.FORMAT_ROLE);
    second.join(List.of(first.address()));
    await().atMost(LIMIT).until(() -> first.directory.hasSuccessor() && second.isMember());
    WorkerSystem old = start("old", WorkerProbes.PROTOCOL_ROLE);

    old.join(List.of(first.address()));

    await().atMost(LIMIT).until(old::hasEnded);
    assertThat(List.of(first, second)).allMatch(it -> it.isMember() && !it.refusal.isDone());
  }
}
