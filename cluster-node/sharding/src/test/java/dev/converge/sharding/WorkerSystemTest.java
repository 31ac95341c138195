package dev.converge.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.region.RegionMember;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.ddata.DistributedData$;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("integration")
class WorkerSystemTest {
  @ParameterizedTest
  @CsvSource({"'', true", RegionMember.DEDICATED + " = on, false"})
  void onlyAWorkerWithPluginsStartsPekkosReplicatorUnasked(String settings, boolean isStarted) {
    CompletableFuture<ActorSystem<Void>> system = new CompletableFuture<>();
    WorkerSystem worker =
        TestSystems.start("w", settings, new Services(new InstantHosting()), system::complete);
    try {
      worker.directory.publish(Directory.Report.NONE, true);

      assertThat(system.join().classicSystem().hasExtension(DistributedData$.MODULE$))
          .isEqualTo(isStarted);
    } finally {
      worker.leave();
    }
  }
}
