package dev.converge.node.store.internal.sync;

import dev.converge.replica.threads.ClassicProps;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.UntypedAbstractActor;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.ClusterEvent.MemberEvent;
import org.apache.pekko.cluster.ClusterEvent.MemberRemoved;
import org.apache.pekko.cluster.Member;

/**
 * The actor behind {@link AttachedTransport}: it receives the messages of other stores, and follows
 * the cluster's members, whatever their status. A member's data center is its store's name.
 */
public final class StoreActor extends UntypedAbstractActor {
  public static final String NAME = "converge-store";

  private final Cluster cluster = Cluster.get(getContext().getSystem());
  private final AttachedTransport transport;

  private StoreActor(AttachedTransport transport) {
    this.transport = transport;
  }

  public static Props props(AttachedTransport transport) {
    return ClassicProps.of(StoreActor.class, () -> new StoreActor(transport));
  }

  @Override
  public void preStart() {
    transport.started(cluster.selfUniqueAddress().longUid());
    cluster.subscribe(getSelf(), ClusterEvent.initialStateAsEvents(), MemberEvent.class);
  }

  @Override
  public void postStop() {
    cluster.unsubscribe(getSelf());
    transport.stopped();
  }

  @Override
  public void onReceive(Object message) {
    switch (message) {
      case StoreMessage received -> transport.received(received);
      case MemberRemoved event -> left(event.member());
      case MemberEvent event -> joined(event.member());
      default -> unhandled(message);
    }
  }

  private void joined(Member member) {
    String path = getSelf().path().toStringWithAddress(member.address());
    transport.joined(
        member.dataCenter(), member.uniqueAddress().longUid(), getContext().actorSelection(path));
  }

  private void left(Member member) {
    transport.left(member.dataCenter(), member.uniqueAddress().longUid());
  }
}
