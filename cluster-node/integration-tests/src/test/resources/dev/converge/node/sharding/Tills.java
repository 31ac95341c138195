import dev.converge.node.ActorPlugin;
import dev.converge.node.ConvergeNode;
import dev.converge.node.types.ShardingPluginTest;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/** A plugin in which every node sends its name to the same sharded actor. */
public final class Tills implements ActorPlugin {
  private static final EntityTypeKey<String> TILL = EntityTypeKey.create(String.class, "till");

  @Override
  public void start(ActorSystem<Void> system, ConvergeNode node) {
    ClusterSharding sharding = ClusterSharding.get(system);
    sharding.init(
        Entity.of(
            TILL,
            context ->
                Behaviors.receiveMessage(
                    sender -> {
                      ShardingPluginTest.record(node.name(), sender);
                      return Behaviors.same();
                    })));
    // Sharding delivers at most once.
    Duration interval = Duration.ofMillis(200);
    Runnable send = () -> sharding.entityRefFor(TILL, "first").tell(node.name());
    system.scheduler().scheduleWithFixedDelay(interval, interval, send, system.executionContext());
  }
}
