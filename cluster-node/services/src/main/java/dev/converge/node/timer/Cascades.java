package dev.converge.node.timer;

import dev.converge.entity.internal.builtin.Document;
import dev.converge.entity.internal.builtin.Document.Status;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.access.Families;
import dev.converge.node.access.UserGroups;
import dev.converge.node.config.internal.TimerSettings;
import dev.converge.node.entity.HostedType;
import dev.converge.node.security.access.Chain;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.PreconditionFailedException;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.Partitions;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.remote.Region;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.threads.ThreadScheduler;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;

/**
 * Deletes the children of documents that have been deleted for the offline horizon. It is a timer
 * whose due time comes from another entity, and it waits for peers and clocks as the others do. All
 * that it needs is in the states, so it stores nothing. Its one thread blocks.
 */
public final class Cascades implements AutoCloseable {
  private static final Logger LOG = Loggers.of(Cascades.class);
  private static final Duration TICK = Duration.ofSeconds(1);
  private static final Duration LONGEST_PAUSE = Duration.ofHours(1);

  private final UserGroups groups;
  private final Map<String, EntityType<?, ?, ?>> types = new HashMap<>();
  private final long horizonMillis;
  private final long pauseMillis;
  private final LongSupplier wallMillis;
  private final ThreadScheduler thread;
  private final Map<Integer, Sweep> open = new ConcurrentHashMap<>();

  /**
   * Creates the thread.
   *
   * @param ended gets an {@link Error} on the thread
   */
  public Cascades(
      UserGroups groups,
      Collection<HostedType<?, ?, ?>> hosted,
      Duration horizon,
      LongSupplier wallMillis,
      CompletableFuture<Throwable> ended) {
    this.groups = groups;
    hosted.forEach(type -> types.put(type.type().name(), type.type()));
    this.horizonMillis = horizon.toMillis();
    this.pauseMillis = Math.min(LONGEST_PAUSE.toMillis(), horizonMillis / 100);
    this.wallMillis = wallMillis;
    this.thread = new ThreadScheduler("converge-cascades", 1, ended);
  }

  /** Starts to sweep every partition that is open or opens later. */
  public void start(Partitions partitions, TimerPlacement placement, TimerSettings settings) {
    long connectMillis = settings.takeoverDelay().toMillis();
    partitions.onOpen(partition -> {
      PartitionTimers in = new PartitionTimers(partition, connectMillis, thread, thread.millis());
      Sweep sweep = new Sweep(in, placement);
      open.put(in.number(), sweep);
      partition.onClose(() -> open.remove(in.number(), sweep));
    });
    thread.repeat(TICK, TICK, () -> open.values().forEach(Sweep::runIfDue));
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }

  /** Scans a partition repeatedly until it is closed. */
  private final class Sweep {
    private final PartitionTimers in;
    private final TimerPlacement placement;
    private long lastMillis;
    private long pause;

    /** The pause after a pass that could not finish. It doubles, since an outage can last days. */
    private long retryPause = TICK.toMillis();

    private boolean isUnfinished;
    private long deleted;
    private long failed;

    Sweep(PartitionTimers in, TimerPlacement placement) {
      this.in = in;
      this.placement = placement;
    }

    void runIfDue() {
      try {
        long now = wallMillis.getAsLong();
        if (Math.abs(now - lastMillis) < pause || !in.prepare(thread.millis()) || !mayRun()) {
          return;
        }
        lastMillis = now;
        isUnfinished = false;
        deleted = 0;
        failed = 0;
        Families families = groups.families(in.number());
        forEach(families::deletedParents, parent -> sweep(families, parent));
      } catch (RuntimeException e) {
        isUnfinished = true;
        LOG.debug("the children of deleted parents cannot be listed now", e);
      }
      if (deleted > 0 || failed > 0) {
        LOG.info("deleted {} children of deleted parents; {} entities failed", deleted, failed);
      }
      // The deleted children may have children themselves.
      pause = deleted > 0 ? 0 : isUnfinished ? retryPause : pauseMillis;
      retryPause = isUnfinished ? Math.min(pauseMillis, 2 * retryPause) : TICK.toMillis();
    }

    private boolean mayRun() {
      return !Thread.currentThread().isInterrupted()
          && open.get(in.number()) == this
          && !in.vote().isContested();
    }

    /** Visits keys until the visitor returns false. An entity that fails does not stop the rest. */
    private void forEach(Function<String, Families.Page> pages, Predicate<String> visitor) {
      Optional<String> after = Optional.of("");
      while (after.isPresent()) {
        Families.Page page = pages.apply(after.get());
        for (String key : page.keys()) {
          if (!mayRun() || !visit(key, visitor)) {
            return;
          }
        }
        after = page.next();
      }
    }

    private boolean visit(String key, Predicate<String> visitor) {
      try {
        return visitor.test(key);
      } catch (RuntimeException e) {
        Throwable cause = Failures.cause(e);
        if (!(cause instanceof PreconditionFailedException
                || cause instanceof EntityErasedException)
            && failed++ == 0) {
          LOG.warn(
              "on-parent-deleted skips {} until its next pass; repair or erase it if this recurs: {}",
              Keys.shown(key),
              cause.toString());
        }
        return true;
      }
    }

    private boolean sweep(Families families, String parent) {
      if (isDue(families, parent)) {
        // The parent can be recreated at any time, so each child checks it again.
        forEach(
            after -> families.cascading(parent, after),
            child -> isDue(families, parent) && delete(child, parent));
      }
      return true;
    }

    /** Returns whether a document, or an ancestor that takes it along, is deleted long enough. */
    private boolean isDue(Families families, String parent) {
      Set<String> visited = new HashSet<>();
      String key = parent;
      while (key != null && visited.add(key)) {
        // A plain local read may lag behind the journal.
        long finalMillis = in.partition.completeMillis();
        ReadLevel stored = ReadLevel.session(SessionToken.of(in.partition.database().held()));
        EntityAnswer<?> read = ref(key).get(stored, null).toCompletableFuture().join();
        Chain.Link link = linkOf(key, read);
        if (link.status() != Status.DELETED || read.parked() > 0) {
          return false;
        }
        if (!ref(key).conflicts().toCompletableFuture().join().isEmpty()) {
          return false; // the decision may bring it back
        }
        long due = read.time().millis() + horizonMillis;
        int rank = TimerRules.rank(Keys.idOf(key), in.self(), in.reachablePeers());
        if (wallMillis.getAsLong() >= due + 2L * rank * pauseMillis) {
          // Only then has this node every recreation from within the horizon.
          if (finalMillis >= due) {
            return true;
          }
          in.partition.replicas().requestFinality();
          isUnfinished = true;
        }
        key = families.cascades(Keys.typeOf(key)) ? link.parent() : null;
      }
      return false;
    }

    /** Returns false if the partition is leaving. */
    private boolean delete(String child, String parent) {
      Optional<Region.Hold> hold = placement.hold(in.number());
      if (hold.isEmpty()) {
        isUnfinished = true;
        return false;
      }
      try {
        EntityAnswer<?> answer =
            ref(child)
                .runIf(
                    present ->
                        present.parked() == 0 && parent.equals(linkOf(child, present).parent()),
                    new Document.Command.Delete(),
                    RunOptions.LOCAL)
                .toCompletableFuture()
                .join();
        // Without an effect, another pass at once would only repeat this one.
        boolean isDeleted = linkOf(child, answer).status() == Status.DELETED;
        deleted += isDeleted && !answer.written().isEmpty() ? 1 : 0;
        return true;
      } finally {
        hold.get().close();
      }
    }

    private Chain.Link linkOf(String key, EntityAnswer<?> answer) {
      return groups.rules().link(Keys.typeOf(key), Keys.idOf(key), answer.state());
    }

    @SuppressWarnings("unchecked") // the settings allow only documents on both sides
    private EntityRef<Document.Command, ?, Document.State> ref(String key) {
      var type =
          (EntityType<Document.Command, ?, Document.State>)
              Objects.requireNonNull(types.get(Keys.typeOf(key)));
      return in.partition.entities().get(type, Keys.idOf(key));
    }
  }
}
