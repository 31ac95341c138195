package dev.converge.node.store.internal;

import dev.converge.crdt.causal.DotFun;
import dev.converge.crdt.causal.DotMap;
import dev.converge.crdt.causal.DotStore;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.store.NoRightsException;
import dev.converge.node.store.internal.type.RightsRow;
import java.math.BigInteger;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Refuses transfers of a bounded counter's rights that no node could spend or take over. */
final class Transfers {
  private Transfers() {}

  /**
   * Checks the receivers of a write's new transfers, at any depth of maps.
   *
   * @param otherMembers empty while there is no replica set
   * @throws NoRightsException if one is not a member
   */
  static void requireMembers(
      @Nullable DotStore before, DotStore delta, Supplier<Optional<Set<String>>> otherMembers) {
    if (delta instanceof DotMap<?, ?> map) {
      map.forEach((key, inner) -> requireMembers(child(before, key), inner, otherMembers));
    } else if (delta instanceof DotFun<?> rows) {
      for (Map.Entry<Dot, ?> entry : rows) {
        if (entry.getValue() instanceof RightsRow row) {
          row.given()
              .forEach((side, total) -> {
                if (total.compareTo(given(before, entry.getKey().replica(), side)) > 0) {
                  otherMembers.get().ifPresent(names -> requireMember(side.replica(), names));
                }
              });
        }
      }
    }
  }

  @SuppressWarnings("unchecked") // a value and its delta have the same shape
  private static @Nullable DotStore child(@Nullable DotStore store, Object key) {
    return store instanceof DotMap<?, ?> map ? ((DotMap<Object, ?>) map).get(key) : null;
  }

  /** Rows hold totals, which include transfers to nodes that have since been retired. */
  private static BigInteger given(@Nullable DotStore store, ReplicaId giver, RightsRow.Side side) {
    BigInteger total = BigInteger.ZERO;
    if (store instanceof DotFun<?> rows) {
      for (Map.Entry<Dot, ?> entry : rows) {
        if (entry.getKey().replica().equals(giver) && entry.getValue() instanceof RightsRow row) {
          total = total.max(row.given().getOrDefault(side, BigInteger.ZERO));
        }
      }
    }
    return total;
  }

  private static void requireMember(ReplicaId receiver, Set<String> others) {
    if (!others.contains(receiver.name())) {
      throw new NoRightsException(
          ("cannot transfer rights to " + receiver + ": it is not a member of the replica set, so")
              + (" they would be lost; the other members are " + new TreeSet<>(others)));
    }
  }
}
