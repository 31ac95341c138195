package dev.converge.sharding;

import com.typesafe.config.Config;
import dev.converge.replica.threads.ClassicProps;
import dev.converge.replica.threads.Scheduler;
import dev.converge.sharding.Message.Locate;
import dev.converge.sharding.Message.Located;
import java.util.Optional;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.UntypedAbstractActor;
import org.apache.pekko.cluster.sharding.ClusterSharding;
import org.apache.pekko.cluster.sharding.ClusterShardingSettings;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.jspecify.annotations.Nullable;

/** The only entity of a shard. Its partition is assigned to the worker for as long as it lives. */
final class PartitionActor extends UntypedAbstractActor {
  private static final String TYPE = "converge-partition";

  private final int partition = Integer.parseInt(getSelf().path().name());
  private final Services services;
  private final Scheduler clock;
  private final ActorRef endpoint;

  private enum Stop {
    HAND_OVER
  }

  private PartitionActor(Exchange.Ends ends, ActorRef endpoint) {
    this.services = ends.services();
    this.clock = ends.scheduler();
    this.endpoint = endpoint;
  }

  /** Starts a proxy, which still finds partitions after the worker's shard region has stopped. */
  static ActorRef startProxy(ActorSystem system) {
    return ClusterSharding.get(system).startProxy(TYPE, Optional.empty(), new ByPartition());
  }

  /** Starts the shard region, which lets this worker host partitions. */
  static ActorRef startRegion(ActorSystem system, Exchange.Ends ends, ActorRef endpoint) {
    Config all = system.settings().config();
    return ClusterSharding.get(system)
        .start(
            TYPE,
            ClassicProps.of(PartitionActor.class, () -> new PartitionActor(ends, endpoint)),
            ClusterShardingSettings.create(
                all.getConfig("converge-region-sharding")
                    .withFallback(all.getConfig("pekko.cluster.sharding"))),
            new ByPartition(),
            new RolloutAllocation(system),
            Stop.HAND_OVER);
  }

  @Override
  public void preStart() {
    services.arrive(partition);
  }

  @Override
  public void onReceive(Object message) {
    switch (message) {
      case Locate locate -> getSender().tell(located(locate), endpoint);
      case Stop _ -> {
        ActorRef self = getSelf();
        services
            .handOver(partition)
            .whenComplete((_, _) -> self.tell(PoisonPill.getInstance(), self));
      }
      default -> unhandled(message);
    }
  }

  private Located located(Locate locate) {
    return new Located(partition, locate.sentAt(), clock.nanoTime(), services.served());
  }

  @Override
  public void postStop() {
    services.drop(partition);
  }

  private static final class ByPartition implements ShardRegion.MessageExtractor {
    @Override
    public @Nullable String entityId(Object message) {
      return message instanceof Locate locate ? Integer.toString(locate.partition()) : null;
    }

    @Override
    public @Nullable String shardId(Object message) {
      return entityId(message);
    }

    @Override
    public Object entityMessage(Object message) {
      return message;
    }
  }
}
