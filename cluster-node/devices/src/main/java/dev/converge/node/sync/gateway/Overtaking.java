package dev.converge.node.sync.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.node.security.access.User;
import dev.converge.node.sync.partition.EntityCommands;
import dev.converge.node.sync.session.HeldWrites;
import dev.converge.node.sync.session.HeldWrites.Footprint;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Lets a device's writes overtake those that wait for other nodes, unless their order can matter.
 */
record Overtaking(HeldWrites held, Footprints footprints, @Nullable User user) {
  private static final String WHY =
      "an earlier write that can affect this one, or be affected by it, waits for other nodes";

  /** Gives {@code runner} the writes of a stage that may run, and returns the verdicts on all. */
  CompletionStage<List<Verdict>> run(
      List<WriteItem> stage, Function<List<WriteItem>, CompletionStage<List<Verdict>>> runner) {
    if (held.isEmpty()) {
      return runner
          .apply(stage)
          .thenCompose(verdicts ->
              verdicts.stream().anyMatch(Overtaking::awaitsPeers)
                  ? footprintsOf(stage).thenApply(all -> hold(stage, all, verdicts))
                  : completedFuture(verdicts));
    }
    return footprintsOf(stage)
        .thenCompose(all ->
            runUnblocked(stage, all, runner).thenApply(verdicts -> hold(stage, all, verdicts)));
  }

  private CompletionStage<List<Verdict>> runUnblocked(
      List<WriteItem> stage,
      List<Footprint> all,
      Function<List<WriteItem>, CompletionStage<List<Verdict>>> runner) {
    boolean isBlockedBatch =
        DeviceBatch.isPart(stage.get(0)) && all.stream().anyMatch(held::blocks);
    HeldWrites inStage = new HeldWrites();
    boolean[] isBlocked = new boolean[stage.size()];
    List<WriteItem> free = new ArrayList<>();
    for (int i = 0; i < stage.size(); i++) {
      isBlocked[i] = isBlockedBatch || held.blocks(all.get(i)) || inStage.blocks(all.get(i));
      if (isBlocked[i]) {
        inStage.add(stage.get(i).name(), all.get(i));
      } else {
        free.add(stage.get(i));
      }
    }
    return (free.isEmpty() ? completedFuture(List.<Verdict>of()) : runner.apply(free))
        .thenApply(decided -> {
          Iterator<Verdict> next = decided.iterator();
          List<Verdict> verdicts = new ArrayList<>();
          for (int i = 0; i < stage.size(); i++) {
            verdicts.add(
                isBlocked[i] ? EntityCommands.awaitsPeers(stage.get(i), WHY) : next.next());
          }
          return verdicts;
        });
  }

  /** Records the writes that wait, and says so in their verdicts. */
  private List<Verdict> hold(List<WriteItem> stage, List<Footprint> all, List<Verdict> verdicts) {
    if (held.isFull()) {
      return verdicts;
    }
    List<Verdict> result = new ArrayList<>(verdicts);
    for (int i = 0; i < stage.size(); i++) {
      Verdict it = verdicts.get(i);
      if (it.equals(WriteChain.lacksEarlier(it.name())) && held.blocks(all.get(i))) {
        it = EntityCommands.awaitsPeers(stage.get(i), WHY);
      }
      if (awaitsPeers(it)) {
        held.add(it.name(), all.get(i));
        result.set(
            i, new Verdict(it.name(), it.is(), null, Verdict.HELD, it.why(), null, it.after()));
      }
    }
    return result;
  }

  private static boolean awaitsPeers(Verdict verdict) {
    return verdict.is() == Verdict.Is.WAIT && Verdict.PEERS.equals(verdict.rule());
  }

  private CompletionStage<List<Footprint>> footprintsOf(List<WriteItem> stage) {
    List<CompletableFuture<Footprint>> all =
        stage.stream().map(it -> footprints.of(it, user)).toList();
    return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> all.stream().map(CompletableFuture::join).toList());
  }
}
