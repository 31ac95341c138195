package dev.converge.node.store.internal.sync;

import dev.converge.node.store.internal.sync.StoreMessage.Sender;
import dev.converge.replica.peer.PeerTransport;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSelection;

/**
 * The transport of {@code ReplicatedStore.attach}: the remoting of an application's Pekko cluster,
 * for the lifetime of one actor system. A node does not use it. Thread-safe.
 */
public final class AttachedTransport implements PeerTransport {
  private static final StoreSerializer SERIALIZER = new StoreSerializer();

  private record Member(long uid, ActorSelection store) {}

  private final String self;
  private final Map<String, Member> members = new ConcurrentHashMap<>();
  private volatile long uid;
  private volatile Consumer<byte[]> receiver = _ -> {};
  private volatile Consumer<String> listener = _ -> {};

  public AttachedTransport(String self) {
    this.self = self;
  }

  void started(long systemUid) {
    uid = systemUid;
  }

  void joined(String name, long systemUid, ActorSelection store) {
    Member known = members.get(name);
    if (!name.equals(self) && (known == null || known.uid() != systemUid)) {
      members.put(name, new Member(systemUid, store));
      listener.accept(name);
    }
  }

  void left(String name, long systemUid) {
    Member known = members.get(name);
    if (known != null && known.uid() == systemUid) {
      members.remove(name);
      listener.accept(name);
    }
  }

  void stopped() {
    List<String> names = List.copyOf(members.keySet());
    members.clear();
    names.forEach(listener);
  }

  /** Passes a message on, unless it is from an earlier actor system of its sender. */
  void received(StoreMessage message) {
    Member member = members.get(message.from().name());
    if (member != null && member.uid() == message.from().system()) {
      receiver.accept(SERIALIZER.toBinary(message));
    }
  }

  @Override
  public void send(String peer, byte[] frame) {
    Member member = members.get(peer);
    if (member != null) {
      StoreMessage message = (StoreMessage) SERIALIZER.fromBinary(frame, StoreSerializer.MANIFEST);
      Sender from = new Sender(self, message.from().process(), uid);
      member.store().tell(new StoreMessage(from, message.body()), ActorRef.noSender());
    }
  }

  @Override
  public void onReceive(Consumer<byte[]> receiver) {
    this.receiver = receiver;
  }

  @Override
  public boolean isUp(String peer) {
    return members.containsKey(peer);
  }

  @Override
  public void onNewWay(Consumer<String> listener) {
    this.listener = listener;
  }

  @Override
  public void setPeer(String peer, String address) {
    // The Pekko cluster decides who the peers are.
  }

  @Override
  public void removePeer(String peer) {
    // The Pekko cluster decides who the peers are.
  }
}
