package dev.converge.node.ddata;

import dev.converge.node.store.internal.binding.EntitiesBinding;
import java.time.Duration;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The store of an actor system's node, as a Pekko extension. The system gets its node from {@code
 * Converge.start} or {@code ConvergeNode.attach}; otherwise the first request starts one from its
 * {@code converge} settings. Requests wait up to a minute for a node that starts. Thread-safe.
 */
public final class DistributedData implements Extension {
  private static final ExtensionId<DistributedData> ID =
      new ExtensionId<>() {
        @Override
        public DistributedData createExtension(ActorSystem<?> system) {
          return new DistributedData(system);
        }
      };

  private final ActorRef<Replicator.Command> replicator;
  private final SelfUniqueAddress self;

  private DistributedData(ActorSystem<?> system) {
    replicator = system.systemActorOf(ViewActor.create(), "converge-ddata", Props.empty());
    self = new SelfUniqueAddress(EntitiesBinding.of(system));
  }

  /** Returns the extension of an actor system. */
  public static DistributedData get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Returns a behavior that is created with an adapter for the system's replicator. */
  public static <A, B extends ReplicatedData> Behavior<A> withReplicatorMessageAdapter(
      Function<ReplicatorMessageAdapter<A, B>, Behavior<A>> factory) {
    Duration timeout = ViewActor.LIMIT.multipliedBy(3);
    return Behaviors.setup(context ->
        factory.apply(
            new ReplicatorMessageAdapter<>(
                context, get(context.getSystem()).replicator(), timeout)));
  }

  /** Returns the replicator. It and its subscriptions outlive restarts of the node. */
  public ActorRef<Replicator.Command> replicator() {
    return replicator;
  }

  /** Returns the argument that the operations of the values take. */
  public SelfUniqueAddress selfUniqueAddress() {
    return self;
  }
}
