package dev.converge.node.sync.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.BatchPart;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.engine.event.OriginId;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.entity.HostedType;
import dev.converge.node.security.access.User;
import dev.converge.node.sync.partition.Commands;
import dev.converge.node.sync.partition.Refusals;
import dev.converge.pekko.RunOptions;
import dev.converge.replica.entity.LocalBatch;
import dev.converge.replica.partition.PartitionLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Gives the parts of a device's all-or-nothing batch one outcome. Like a single write, a batch is
 * refused only if no node can have stored it.
 */
final class DeviceBatch {
  /**
   * A part that the gateway has checked.
   *
   * @param item with its command unwrapped
   * @param type null if this node lacks it
   * @param own see {@link WriteChain#addPart}
   * @param mayRead see {@link Commands.Refusal#mayRead}
   */
  record Part(
      WriteItem item,
      @Nullable HostedType<?, ?, ?> type,
      RunOptions options,
      WriteCheck check,
      Optional<List<OriginId>> own,
      boolean mayRead) {}

  private final List<Part> parts;
  private final Commands commands;

  /** See {@link Refusals#whileLagging}. */
  private final boolean isLagging;

  DeviceBatch(List<Part> parts, Commands commands, boolean isLagging) {
    this.isLagging = isLagging;
    this.parts = parts;
    this.commands = commands;
  }

  /** Returns whether a write is the next part of the batch that another belongs to. */
  static boolean continues(WriteItem before, WriteItem item) {
    BatchPart last = BatchPart.of(before.command());
    BatchPart part = BatchPart.of(item.command());
    return last != null
        && part != null
        && part.count() == last.count()
        && part.index() == last.index() + 1;
  }

  static boolean isPart(WriteItem item) {
    return BatchPart.of(item.command()) != null;
  }

  /** Divides an upload into batches, and the series of single writes between them. */
  static List<List<WriteItem>> split(List<WriteItem> items) {
    List<List<WriteItem>> groups = new ArrayList<>();
    int start = 0;
    for (int i = 1; i <= items.size(); i++) {
      WriteItem last = items.get(i - 1);
      if (i == items.size()
          || (isPart(last) ? !continues(last, items.get(i)) : isPart(items.get(i)))) {
        groups.add(items.subList(start, i));
        start = i;
      }
    }
    return groups;
  }

  /**
   * Returns the verdict on each part.
   *
   * @param first the wrapper of the first part that has arrived
   */
  CompletionStage<List<Verdict>> run(BatchPart first, PartitionLayout layout, @Nullable User user) {
    if (first.index() != 0 || first.count() != parts.size()) {
      return refuse(
          0,
          Frame.Problem.BAD_FRAME,
          "the batch is incomplete; send all its parts in one frame, adjacent and in order");
    }
    try {
      LocalBatch.check(
          parts.stream().map(it -> Keys.key(it.item().type(), it.item().id())).toList(), layout);
    } catch (IllegalArgumentException e) {
      return refuse(0, "command", String.valueOf(e.getMessage()));
    }
    List<Commands.Part> passed = new ArrayList<>();
    for (int i = 0; i < parts.size(); i++) {
      Part part = parts.get(i);
      List<OriginId> own = part.own().orElse(null);
      if (part.check() instanceof WriteCheck.Refused refused) {
        return refuse(i, refused.rule(), refused.why());
      } else if (part.check() instanceof WriteCheck.Deferred deferred) {
        return completedFuture(forAll(deferred.verdict()));
      } else if (own == null) {
        return completedFuture(forAll(WriteChain.lacksEarlier(part.item().name())));
      } else if (own.size() > WriteChain.MOST_RUNS) {
        return refuse(i, Frame.Problem.TOO_LARGE, WriteChain.TOO_MANY_RUNS);
      }
      WriteCheck.Passed it = (WriteCheck.Passed) part.check();
      passed.add(
          new Commands.Part(it.type(), part.item(), part.options().withSeen(it.seen(), own)));
    }
    return commands.runTogether(passed, user).thenCompose(this::outcome);
  }

  private CompletionStage<List<Verdict>> outcome(List<Optional<Verdict>> results) {
    List<Verdict> stored = new ArrayList<>();
    for (int i = 0; i < results.size(); i++) {
      WriteItem item = parts.get(i).item();
      Verdict verdict =
          results.get(i).map(it -> isLagging ? Refusals.whileLagging(item, it) : it).orElse(null);
      if (verdict != null && verdict.is() == Verdict.Is.REFUSED) {
        return refuse(i, verdict);
      } else if (verdict != null && !isSettled(verdict)) {
        return completedFuture(forAll(verdict));
      } else if (verdict != null) {
        stored.add(verdict);
      }
    }
    return completedFuture(
        stored.isEmpty() ? forAll(WriteChain.lacksEarlier(parts.get(0).item().name())) : stored);
  }

  private static boolean isSettled(Verdict verdict) {
    return verdict.place() != null
        || verdict.is() == Verdict.Is.NONE
        || verdict.is() == Verdict.Is.REFUSED;
  }

  private CompletionStage<List<Verdict>> refuse(int part, String rule, String why) {
    return refuse(part, Verdict.refused(parts.get(part).item().name(), rule, why));
  }

  /**
   * Refuses the batch unless an entity has stored its part. The part at fault cannot tell alone: it
   * may have changed nothing, or have been erased since.
   */
  private CompletionStage<List<Verdict>> refuse(int culprit, Verdict refusal) {
    WriteItem item = parts.get(culprit).item();
    String why =
        "part %s of the batch (%s) failed, so nothing was written: %s"
            .formatted(culprit, Keys.shown(Keys.key(item.type(), item.id())), refusal.why());
    List<CompletableFuture<Optional<Verdict>>> lookups =
        commands.inOrder(() -> parts.stream().map(part -> lookUp(part, why)).toList());
    return CompletableFuture.allOf(lookups.toArray(CompletableFuture[]::new))
        .thenApply(_ -> lookups.stream().map(it -> it.join().orElseThrow()).toList())
        .thenApply(found -> afterLookups(found, culprit, refusal, why));
  }

  /** Compares no hash, because a device empties the command of an erased part. */
  private CompletableFuture<Optional<Verdict>> lookUp(Part part, String why) {
    RunOptions byName =
        part.options().withRequest(Objects.requireNonNull(part.options().request()));
    return commands
        .refuse(
            part.type(),
            part.item(),
            byName,
            new Commands.Refusal(part.mayRead(), BatchPart.RULE, why))
        .toCompletableFuture();
  }

  private List<Verdict> afterLookups(
      List<Verdict> found, int culprit, Verdict refusal, String why) {
    Optional<Verdict> open = found.stream().filter(it -> !isSettled(it)).findFirst();
    if (open.isPresent()) {
      return forAll(open.get());
    }
    if (found.stream().anyMatch(it -> it.place() != null)) {
      return found.stream().map(it -> it.place() != null ? it : Verdict.none(it.name())).toList();
    }
    List<Verdict> verdicts =
        new ArrayList<>(forAll(Verdict.refused(refusal.name(), BatchPart.RULE, why)));
    verdicts.set(
        culprit,
        new Verdict(
            refusal.name(),
            refusal.is(),
            null,
            refusal.rule(),
            why,
            null,
            0,
            refusal.errors(),
            refusal.code()));
    return verdicts;
  }

  private List<Verdict> forAll(Verdict it) {
    return parts.stream()
        .map(part ->
            new Verdict(part.item().name(), it.is(), null, it.rule(), it.why(), null, it.after()))
        .toList();
  }
}
