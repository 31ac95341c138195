package dev.converge.node.store;

import dev.converge.node.store.sync.StoreMessage;
import dev.converge.node.store.sync.StoreMessage.Body;
import dev.converge.node.store.sync.StoreMessage.Sender;
import dev.converge.node.store.sync.StoreSerializer;
import dev.converge.pekko.peer.Envelope;
import dev.converge.pekko.wire.PeerFrame;
import java.util.HashMap;
import java.util.Map;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.ClusterEvent.MemberEvent;
import org.apache.pekko.cluster.ClusterEvent.MemberRemoved;
import org.apache.pekko.cluster.Member;

/**
 * The store's way to nodes that take no connections, as those of the first release: the remoting of
 * a cluster's ActorSystem, for one life of that. Members count whatever their status. With a
 * secret, messages travel in the {@link Envelope} of the connections.
 */
public final class StoreActor extends AbstractActor {
  public static final String NAME = "converge-store";

  private static final StoreSerializer SERIALIZER = new StoreSerializer();

  /** A message to send to the named node. */
  record Send(String peer, Body body) {}

  private record Node(long uid, ActorSelection store) {}

  private final Cluster cluster = Cluster.get(getContext().getSystem());
  private final Sender self;
  private final StoreLoop loop;
  private final Map<String, Node> nodes = new HashMap<>();

  private StoreActor(Sender self, StoreLoop loop) {
    this.self = new Sender(self.name(), self.process(), cluster.selfUniqueAddress().longUid());
    this.loop = loop;
  }

  public static Props props(Sender self, StoreLoop loop) {
    return Props.create(StoreActor.class, () -> new StoreActor(self, loop));
  }

  @Override
  public void preStart() {
    cluster.subscribe(getSelf(), ClusterEvent.initialStateAsEvents(), MemberEvent.class);
  }

  @Override
  public void postStop() {
    cluster.unsubscribe(getSelf());
    nodes.keySet().forEach(name -> loop.remoting(name, false));
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(StoreMessage.class, message -> loop.envelope().allowsPlain(), this::received)
        .match(PeerFrame.class, this::open)
        .match(Send.class, this::send)
        .match(MemberRemoved.class, event -> left(event.member()))
        .match(MemberEvent.class, event -> joined(event.member()))
        .build();
  }

  private void open(PeerFrame sealed) {
    byte[] message = loop.envelope().open(sealed.bytes());
    if (message != null) {
      loop.read(message).ifPresent(this::received);
    }
  }

  private void received(StoreMessage message) {
    Node node = nodes.get(message.from().name());
    if (node != null && node.uid() == message.from().system()) {
      loop.received(message);
    }
  }

  private void send(Send send) {
    Node node = nodes.get(send.peer());
    if (node != null) {
      StoreMessage message = new StoreMessage(self, send.body());
      Envelope envelope = loop.envelope();
      node.store()
          .tell(
              envelope.allowsPlain()
                  ? message
                  : new PeerFrame(envelope.seal(SERIALIZER.toBinary(message))),
              getSelf());
    }
  }

  private void joined(Member member) {
    long uid = member.uniqueAddress().longUid();
    Node known = nodes.get(member.dataCenter());
    if (!member.dataCenter().equals(self.name()) && (known == null || known.uid() != uid)) {
      String path = getSelf().path().toStringWithAddress(member.address());
      nodes.put(member.dataCenter(), new Node(uid, getContext().actorSelection(path)));
      loop.remoting(member.dataCenter(), true);
    }
  }

  private void left(Member member) {
    Node known = nodes.get(member.dataCenter());
    if (known != null && known.uid() == member.uniqueAddress().longUid()) {
      nodes.remove(member.dataCenter());
      loop.remoting(member.dataCenter(), false);
    }
  }
}
