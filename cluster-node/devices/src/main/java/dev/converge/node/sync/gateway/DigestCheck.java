package dev.converge.node.sync.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.edge.protocol.internal.Digest;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.changes.KeySelection;
import dev.converge.node.entity.HostedType;
import dev.converge.node.sync.gateway.EncodedStates.Encoded;
import dev.converge.node.sync.partition.DeviceTypes;
import dev.converge.node.sync.partition.GatewayNode;
import dev.converge.node.sync.partition.GatewayPartition;
import dev.converge.node.sync.session.GatewaySession;
import dev.converge.node.sync.session.OpenSession;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Compares a device's {@link Digest} with the states here. A comparison is optional, so it is given
 * up whenever it could be wrong or would be costly. Thread-safe.
 */
final class DigestCheck {
  /** The budget of all comparisons, in listed ids; a state that is read counts as many more. */
  private static final long BURST = 200_000;

  private static final long PER_SECOND = 10_000;
  private static final int READ_COST = 50;
  private static final int MOST_STATES = 2_000;
  private static final int AT_ONCE = 64;

  /** This many bytes of state count as one listed id. */
  private static final int BYTES_PER_COST = 100;

  private static final int PAGE = 5_000;
  private static final long LIMIT_SECONDS = 3;

  private final GatewayNode node;
  private final DeviceTypes types;
  private final EncodedStates states;
  private long budget = BURST;
  private long refilledAt;

  DigestCheck(GatewayNode node, DeviceTypes types, EncodedStates states) {
    this.node = node;
    this.types = types;
    this.states = states;
  }

  /** Returns true only if the device's states at a sync cursor certainly differ from those here. */
  CompletionStage<Boolean> differs(OpenSession open, SyncCursor from, Digest theirs) {
    if (from.page() != null || !open.history().pending().isEmpty()) {
      return completedFuture(false);
    }
    SelectedPartitions wanted =
        new SelectedPartitions(node, open.with(GatewaySession::want), KeySelection.NOTHING);
    if (!wanted.isComplete() || !wanted.upTo().covers(from.token().positions())) {
      return completedFuture(false);
    }
    Comparison comparison = new Comparison(open, wanted, from, theirs);
    return CompletableFuture.allOf()
        .thenCompose(_ -> comparison.list())
        .thenCompose(keys -> comparison.sum(keys, new Digest(theirs.part(), theirs.parts(), 0)))
        .thenApply(ours -> !ours.equals(theirs) && wanted.isCurrent())
        .completeOnTimeout(false, LIMIT_SECONDS, TimeUnit.SECONDS)
        .exceptionally(_ -> false);
  }

  private synchronized void spend(long cost) {
    long now = node.now();
    budget = Math.min(BURST, budget + Math.max(0, now - refilledAt) * PER_SECOND / 1_000);
    refilledAt = now;
    require(budget > 0);
    budget -= cost;
  }

  private static void require(boolean isConclusive) {
    if (!isConclusive) {
      throw new ReadDeferredException();
    }
  }

  /** One comparison; its stages fail if it is inconclusive. */
  private final class Comparison {
    private final OpenSession open;
    private final SelectedPartitions wanted;
    private final SyncCursor from;
    private final Digest part;
    private final Set<String> keys = new TreeSet<>();

    Comparison(OpenSession open, SelectedPartitions wanted, SyncCursor from, Digest part) {
      this.open = open;
      this.wanted = wanted;
      this.from = from;
      this.part = part;
    }

    CompletionStage<List<String>> list() {
      wanted.want().keys().forEach(this::offer);
      CompletionStage<Void> all = CompletableFuture.allOf();
      for (SelectedPartitions.Part each : wanted.parts()) {
        for (String prefix : each.want().prefixes()) {
          HostedType<?, ?, ?> type = types.find(Keys.typeOf(prefix));
          if (type != null) {
            all = all.thenCompose(_ -> list(each.partition(), type, Keys.idOf(prefix), ""));
          }
        }
      }
      return all.thenApply(_ -> List.copyOf(keys));
    }

    private CompletionStage<Void> list(
        GatewayPartition partition, HostedType<?, ?, ?> type, String prefix, String after) {
      spend(READ_COST);
      return partition
          .ids(type.type(), prefix, after, PAGE)
          .thenCompose(ids -> {
            spend(ids.size());
            ids.forEach(id -> offer(type.type().key(id)));
            require(keys.size() <= MOST_STATES);
            return ids.size() < PAGE
                ? CompletableFuture.allOf()
                : list(partition, type, prefix, ids.get(PAGE - 1));
          });
    }

    private void offer(String key) {
      if (types.find(Keys.typeOf(key)) != null && part.has(Keys.typeOf(key), Keys.idOf(key))) {
        keys.add(key);
      }
    }

    CompletionStage<Digest> sum(List<String> left, Digest before) {
      if (left.isEmpty()) {
        return completedFuture(before);
      }
      List<String> next = left.subList(0, Math.min(AT_ONCE, left.size()));
      spend((long) READ_COST * next.size());
      // Each state is added as it arrives, so that large ones are not held together.
      AtomicReference<Digest> digest = new AtomicReference<>(before);
      List<CompletableFuture<Void>> reads = new ArrayList<>();
      for (String key : next) {
        reads.add(
            states
                .latest(key, open.hasCode(Keys.typeOf(key)))
                .thenAccept(state -> {
                  spend(state.size() / BYTES_PER_COST);
                  digest.updateAndGet(sum -> with(sum, key, state));
                }));
      }
      return CompletableFuture.allOf(reads.toArray(CompletableFuture[]::new))
          .thenCompose(_ ->
              sum(left.subList(next.size(), left.size()), Objects.requireNonNull(digest.get())));
    }

    private Digest with(Digest digest, String key, Encoded encoded) {
      EntityState state = encoded.state();
      if (state.erased() != null) {
        require(
            node.findFor(state.id())
                .filter(partition -> partition.recent().isUnchanged(key, from.token().positions()))
                .isPresent());
        return digest;
      }
      require(encoded.isComplete() && from.token().covers(encoded.seen()));
      return encoded.meetsConditions(open)
          ? digest.with(state.type(), state.id(), state.seen(), state.time())
          : digest;
    }
  }
}
