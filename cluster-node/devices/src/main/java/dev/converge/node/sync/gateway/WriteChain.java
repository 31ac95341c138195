package dev.converge.node.sync.gateway;

import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.engine.event.OriginId;
import dev.converge.node.sync.partition.Commands;
import dev.converge.replica.threads.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The writes of a batch to one entity. They are submitted together and in order, so that they share
 * a commit. A write is retried if it depends on an earlier one that had no effect, or that is still
 * in flight from another gateway. Thread-safe.
 */
final class WriteChain {
  /** The most runs of a device that a write may build on. */
  static final int MOST_RUNS = 2_000;

  static final String TOO_MANY_RUNS = "'own' contains too many runs";

  private static final Duration PAUSE = Duration.ofMillis(50);

  /** Runs a write on top of these requests; the result is empty if one of them is missing. */
  interface Attempt extends Function<List<OriginId>, CompletionStage<Optional<Verdict>>> {}

  private record Link(WriteItem item, Attempt attempt) {}

  private final String device;
  private final long deadline;
  private final Commands commands;
  private final List<Link> links = new ArrayList<>();
  private final Map<WriteName, Verdict> verdicts = new HashMap<>();
  private final Map<WriteName, OriginId> requests = new HashMap<>();

  /** The earlier writes that each link was last tried with. */
  private List<Set<WriteName>> earlier = List.of();

  /** The passes that were repeated at once. Each needs a new verdict, so one a link is enough. */
  private int repeats;

  /** Creates a chain whose writes wait up to {@code wait} for the earlier ones. */
  WriteChain(String device, Duration wait, Commands commands) {
    this.commands = commands;
    this.device = device;
    this.deadline = System.nanoTime() + wait.toNanos();
  }

  synchronized void add(WriteItem item, Attempt attempt) {
    links.add(new Link(item, attempt));
  }

  /**
   * Adds a write that the caller runs, and then reports as {@link #decided}. All earlier ones must
   * have verdicts.
   *
   * @return the requests that it is made on; empty if one of them must be sent again
   */
  synchronized Optional<List<OriginId>> addPart(WriteItem item) {
    add(item, _ -> CompletableFuture.completedFuture(Optional.empty()));
    Set<WriteName> own = resolveAll().get(links.size() - 1);
    return own.stream().anyMatch(this::isStuck)
        ? Optional.empty()
        : Optional.of(own.stream().map(this::request).toList());
  }

  /** Returns the verdict on a write whose device must send the earlier ones again. */
  static Verdict lacksEarlier(WriteName name) {
    return Verdict.again(
        name, "own", "an earlier write from this device has not reached this node yet", 0);
  }

  synchronized Verdict verdict(WriteName name) {
    return Objects.requireNonNull(verdicts.get(name));
  }

  /** Completes when every write has a verdict. */
  CompletionStage<Void> run() {
    List<Supplier<CompletionStage<Optional<Verdict>>>> attempts = new ArrayList<>();
    synchronized (this) {
      earlier = resolveAll();
      for (int i = 0; i < links.size(); i++) {
        Link link = links.get(i);
        if (!verdicts.containsKey(link.item().name())) {
          List<OriginId> own = earlier.get(i).stream().map(this::request).toList();
          attempts.add(() -> link.attempt().apply(own));
        }
      }
    }
    CompletableFuture<?>[] running =
        commands.inOrder(() ->
            attempts.stream()
                .map(one -> one.get().thenAccept(is -> is.ifPresent(this::decided)))
                .map(CompletionStage::toCompletableFuture)
                .toArray(CompletableFuture<?>[]::new));
    return CompletableFuture.allOf(running).thenCompose(_ -> again());
  }

  synchronized void decided(Verdict verdict) {
    verdicts.put(verdict.name(), verdict);
  }

  private OriginId request(WriteName name) {
    return requests.computeIfAbsent(name, one -> new OriginId(one.request(device)));
  }

  /**
   * Resolves every link, including decided ones: a write without effect passes on its dependencies.
   * A link inherits only from those before it, so a cycle of names cannot change the result from
   * pass to pass.
   */
  private List<Set<WriteName>> resolveAll() {
    Map<WriteName, Set<WriteName>> before = new HashMap<>();
    List<Set<WriteName>> all = new ArrayList<>();
    for (Link link : links) {
      Set<WriteName> names = resolve(link.item(), before);
      before.put(link.item().name(), names);
      all.add(names);
    }
    return all;
  }

  /**
   * Finds the writes that an item depends on: the highest number of each run, which implies the
   * lower ones, and the immediately preceding write, which can be a different one after a renaming.
   */
  private Set<WriteName> resolve(WriteItem item, Map<WriteName, Set<WriteName>> before) {
    Map<String, WriteName> highest = new HashMap<>();
    WriteName last = null;
    for (WriteName name : item.own()) {
      for (WriteName inherited : before.getOrDefault(name, Set.of())) {
        last = keep(highest, inherited, last);
      }
      last = keep(highest, name, last);
    }
    Set<WriteName> names = new LinkedHashSet<>(highest.values());
    if (last != null) {
      names.remove(last);
      names.add(last);
    }
    return names;
  }

  private @Nullable WriteName keep(
      Map<String, WriteName> highest, WriteName name, @Nullable WriteName last) {
    if (hadNoEffect(name) || highest.size() > MOST_RUNS) {
      return last;
    }
    highest.merge(name.run(), name, (a, b) -> a.number() > b.number() ? a : b);
    return name;
  }

  private boolean hadNoEffect(WriteName name) {
    Verdict verdict = verdicts.get(name);
    return verdict != null
        && (verdict.is() == Verdict.Is.NONE || verdict.is() == Verdict.Is.REFUSED);
  }

  private boolean isStuck(WriteName name) {
    Verdict verdict = verdicts.get(name);
    return verdict != null && verdict.place() == null && !hadNoEffect(name);
  }

  private CompletionStage<Void> again() {
    boolean isOver = System.nanoTime() - deadline > 0;
    boolean hasChanged = false;
    boolean isLeft = false;
    synchronized (this) {
      Set<WriteName> retried = new HashSet<>();
      List<Set<WriteName>> resolved = resolveAll();
      for (int i = 0; i < links.size(); i++) {
        WriteName name = links.get(i).item().name();
        if (verdicts.containsKey(name)) {
          continue;
        }
        Set<WriteName> own = resolved.get(i);
        boolean isOther =
            repeats < links.size()
                && (!own.equals(earlier.get(i)) || own.stream().anyMatch(retried::contains));
        if (own.stream().anyMatch(this::isStuck) || (isOver && !isOther)) {
          decided(lacksEarlier(name));
        } else {
          isLeft = true;
          hasChanged |= isOther && retried.add(name);
        }
      }
      repeats += hasChanged ? 1 : 0;
    }
    if (!isLeft) {
      return CompletableFuture.allOf();
    }
    Executor when = hasChanged ? Runnable::run : Scheduler.common().delayed(PAUSE);
    return CompletableFuture.runAsync(() -> {}, when).thenCompose(_ -> run());
  }
}
