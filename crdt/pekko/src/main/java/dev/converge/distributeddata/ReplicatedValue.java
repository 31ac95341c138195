package dev.converge.distributeddata;

import dev.converge.crdt.Deltas;
import dev.converge.crdt.algebra.Crdt;
import dev.converge.crdt.binary.CrdtCodec;
import dev.converge.crdt.clock.ReplicaId;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.ddata.AbstractDeltaReplicatedData;
import org.apache.pekko.cluster.ddata.DistributedData;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.ReplicatedDelta;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a {@code converge-crdt} value to the Replicator of Pekko Distributed Data. Nodes exchange
 * the deltas of updates, and occasionally the full state.
 *
 * <pre>{@code
 * Key<ReplicatedValue<ORSet<String>>> tags = ReplicatedValue.key("tags");
 * ReplicaId self = ReplicatedValue.self(system);
 * var none = ReplicatedValue.of(ORSet.<String>empty(), Codecs.orSet(Codecs.string()));
 * replicator.tell(
 *     new Replicator.Update<>(
 *         tags, none, Replicator.writeLocal(), now -> now.update(set -> set.with(self, "new"))),
 *     ActorRef.noSender());
 * }</pre>
 *
 * <p>Nothing is pruned when a node leaves the cluster; its writes remain under its replica id.
 * Immutable and thread-safe.
 *
 * @param <V> the CRDT type
 */
public final class ReplicatedValue<V extends Crdt<V>>
    extends AbstractDeltaReplicatedData<ReplicatedValue<V>, ReplicatedValue<V>>
    implements ReplicatedDelta {
  private final V value;
  private final CrdtCodec<V> codec;

  /** The changes since the Replicator last reset the delta; null if there are none. */
  private final @Nullable V delta;

  private ReplicatedValue(V value, CrdtCodec<V> codec, @Nullable V delta) {
    this.value = Objects.requireNonNull(value, "value");
    this.codec = Objects.requireNonNull(codec, "codec");
    this.delta = delta;
  }

  /** Returns the Replicator key of a value, which must have the same type on all nodes. */
  public static <V extends Crdt<V>> Key<ReplicatedValue<V>> key(String id) {
    return new ValueKey<>(id);
  }

  private static final class ValueKey<V extends Crdt<V>> extends Key<ReplicatedValue<V>> {
    private static final long serialVersionUID = 1;

    ValueKey(String id) {
      super(id);
    }
  }

  /**
   * Wraps an initial value, usually the empty one.
   *
   * @param codec the codec for replication. Codecs from {@code Codecs} are resolved by name; custom
   *     codecs must be {@linkplain CodecRegistry#add registered} on every node
   */
  public static <V extends Crdt<V>> ReplicatedValue<V> of(V value, CrdtCodec<V> codec) {
    return new ReplicatedValue<>(value, codec, null);
  }

  /**
   * Returns this node's writer id: its address and its cluster incarnation. No other process ever
   * has the same id.
   */
  public static ReplicaId self(ClassicActorSystemProvider system) {
    UniqueAddress self = DistributedData.get(system).selfUniqueAddress().uniqueAddress();
    String address = self.address().hostPort().replaceAll("[^A-Za-z0-9._-]", "-");
    int length = address.length();
    return new ReplicaId(
        address.substring(Math.max(0, length - ReplicaId.MAX_NAME_LENGTH)),
        self.longUid() & Long.MAX_VALUE);
  }

  public V value() {
    return value;
  }

  /**
   * Returns a copy with a mutation applied.
   *
   * @param mutator receives the current value and returns the new value or a delta; called once
   * @throws IllegalStateException if a change would be lost; see {@link Deltas#of}
   */
  public ReplicatedValue<V> update(UnaryOperator<V> mutator) {
    V change = Deltas.of(value, mutator);
    return new ReplicatedValue<>(
        value.merge(change), codec, delta == null ? change : delta.merge(change));
  }

  CrdtCodec<V> codec() {
    return codec;
  }

  @Override
  public ReplicatedValue<V> mergeData(ReplicatedValue<V> that) {
    return new ReplicatedValue<>(value.merge(that.value), codec, delta);
  }

  @Override
  public ReplicatedValue<V> mergeDeltaData(ReplicatedValue<V> that) {
    return mergeData(that);
  }

  @Override
  public Optional<ReplicatedValue<V>> deltaData() {
    return delta == null ? Optional.empty() : Optional.of(of(delta, codec));
  }

  @Override
  public ReplicatedValue<V> resetDelta() {
    return delta == null ? this : of(value, codec);
  }

  /** Returns this value: a delta is itself a value, and merging is idempotent. */
  @Override
  public ReplicatedValue<V> zero() {
    return this;
  }

  /** Compares the values only, ignoring pending deltas. */
  @Override
  public boolean equals(@Nullable Object o) {
    return o instanceof ReplicatedValue<?> other && value.equals(other.value);
  }

  @Override
  public int hashCode() {
    return value.hashCode();
  }

  @Override
  public String toString() {
    return value.toString();
  }
}
