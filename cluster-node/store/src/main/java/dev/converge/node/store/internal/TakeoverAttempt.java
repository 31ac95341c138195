package dev.converge.node.store.internal;

import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.store.BoundedCounterValue;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.DistributedData;
import dev.converge.node.store.Key;
import dev.converge.node.store.NoRightsException;
import dev.converge.node.store.QuorumNotReachedException;
import dev.converge.node.store.Writer;
import dev.converge.node.store.internal.type.RightsLedger;
import dev.converge.replica.threads.Failures;
import java.math.BigInteger;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to take over a retired node's rights to a bounded counter.
 *
 * <ol>
 *   <li>The taker writes a claim to all members. A member that has the claim spends nothing more of
 *       what the retired node has transferred to it, beyond what it has recorded.
 *   <li>It reads from all members. So it sees all that they know of the retired node, and of two
 *       concurrent takers at least one sees the other's claim.
 *   <li>In one write, it ends its claim and takes the remaining rights, unless it has seen another
 *       member's claim.
 * </ol>
 *
 * <p>A claim that a crash leaves behind lasts until the takeover is repeated at that node.
 */
public final class TakeoverAttempt {
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);

  private final ReplicaId from;
  private final Predicate<String> isRetired;

  /** The number of this attempt's claim, which a later attempt at this node supersedes. */
  private volatile BigInteger claim = BigInteger.ZERO;

  private volatile @Nullable NoRightsException refusal;

  public TakeoverAttempt(ReplicaId from, Predicate<String> isRetired) {
    this.from = from;
    this.isRetired = isRetired;
  }

  /** Runs all steps; the last one is written at the level {@code consistency}. */
  public <V extends CausalCrdt<V>> CompletionStage<V> run(
      DistributedData store, Key<V> key, Takeover<V> takeover, Consistency consistency) {
    if (!isRetired.test(from.name())) {
      throw refused("it is not retired; transfer its rights on that node, or retire it first");
    }
    Consistency all =
        Consistency.all(
            consistency.level() == Consistency.Level.LOCAL
                ? DEFAULT_TIMEOUT
                : consistency.timeout());
    // The first read keeps an attempt that cannot succeed from leaving a claim.
    return store
        .get(key, all)
        .thenCompose(_ -> store.update(key, takeover.at().apply(this::claim), all))
        .thenCompose(_ -> store.get(key, all))
        .exceptionallyCompose(error ->
            store
                .update(key, takeover.at().apply(this::withdraw), Consistency.LOCAL)
                .handle((_, _) -> {
                  throw new CompletionException(notTaken(Failures.cause(error)));
                }))
        .thenCompose(_ -> store.update(key, takeover.at().apply(this::finish), consistency))
        .handle((value, error) -> {
          Throwable failure = refusal != null ? refusal : error;
          if (failure != null) {
            throw new CompletionException(Failures.cause(failure));
          }
          return value;
        });
  }

  private Throwable notTaken(Throwable error) {
    return error instanceof QuorumNotReachedException late
        ? QuorumNotReachedException.ofTakeover(late.reached(), late.required())
        : error;
  }

  /** Returns the delta of step 1. */
  BoundedCounterValue claim(BoundedCounterValue counter, Writer writer) {
    ReplicaId self = writer.replica();
    RightsLedger ledger = counter.ledger();
    BigInteger before = ledger.claim(self, from);
    if (ledger.balance(from).signum() <= 0 && !before.testBit(0)) {
      throw refused("it has no rights");
    }
    if (!counter.hasAllUpdatesOf(self)) {
      throw refused(
          "node " + self + " has not synchronized with all other nodes since it started; retry");
    }
    BigInteger steps = before.testBit(0) ? BigInteger.TWO : BigInteger.ONE;
    claim = before.add(steps);
    return counter.write(self, row -> row.claiming(from, steps));
  }

  /** Returns the delta of step 3. */
  BoundedCounterValue finish(BoundedCounterValue counter, Writer writer) {
    refusal = null; // in a region, a step may run again
    RightsLedger ledger = counter.ledger();
    for (ReplicaId other : ledger.claimants(from)) {
      if (!other.equals(writer.replica()) && !isRetired.test(other.name())) {
        refusal =
            refused(
                "node "
                    + other
                    + " is already taking them over; retry, on that node if the error persists");
        return withdraw(counter, writer);
      }
    }
    return end(counter, writer, ledger.balance(from).max(BigInteger.ZERO));
  }

  /** Returns the delta that ends the claim and takes nothing. */
  BoundedCounterValue withdraw(BoundedCounterValue counter, Writer writer) {
    return end(counter, writer, BigInteger.ZERO);
  }

  private BoundedCounterValue end(BoundedCounterValue counter, Writer writer, BigInteger amount) {
    if (claim.signum() == 0 || !counter.ledger().claim(writer.replica(), from).equals(claim)) {
      throw refused("a concurrent request has taken them over or deleted the key; retry");
    }
    return counter.write(
        writer.replica(), row -> row.claiming(from, BigInteger.ONE).takingOver(from, amount));
  }

  private NoRightsException refused(String why) {
    return new NoRightsException("the rights of node " + from + " cannot be taken over: " + why);
  }
}
