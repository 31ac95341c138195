package dev.converge.examples.replicatedcounter;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.converge.examples.NodesInJvm;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An actor under Cluster Sharding, which passivates it as soon as it starts. */
@Tag("integration")
class ShardedTallyTest {
  @Test
  void a_sharded_actor_loses_no_command_when_it_is_passivated() throws Exception {
    try (NodesInJvm nodes = NodesInJvm.start(1, List.of(Tally.TYPE))) {
      var key = EntityTypeKey.create(Tally.Command.class, "tally");
      AtomicInteger starts = new AtomicInteger();
      CompletableFuture<ClusterSharding> started = new CompletableFuture<>();
      nodes
          .nodes()
          .get(0)
          .startActors(
              ConfigFactory.empty(),
              system -> {
                ClusterSharding.get(system)
                    .init(
                        Entity.of(
                            key,
                            entity ->
                                Behaviors.setup(context -> {
                                  starts.incrementAndGet();
                                  entity
                                      .getShard()
                                      .tell(new ClusterSharding.Passivate<>(context.getSelf()));
                                  return ReplicatedEventSourcing.behavior(
                                      Tally.TYPE, entity.getEntityId());
                                })));
                started.complete(ClusterSharding.get(system));
              });

      var tally = started.get(90, TimeUnit.SECONDS).entityRefFor(key, "s");
      for (int round = 1; round <= 5; round++) {
        for (int i = 0; i < 49; i++) {
          tally.tell(new Tally.Add(1, ReplicatedEventSourcing.noReply()));
        }
        assertThat(
                tally
                    .<Long>askWithStatus(
                        replyTo -> new Tally.Add(1, replyTo), Duration.ofSeconds(90))
                    .toCompletableFuture()
                    .join())
            .isEqualTo(50L * round);
      }
      assertThat(starts).hasValueGreaterThan(1);
    }
  }
}
